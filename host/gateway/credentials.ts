/** TLS for the gateway's clients, with the files that `etcd` takes. */
import type { TlsOptions } from "node:tls";
import { readText } from "../system/text-file.ts";

/** All public authorities together take a quarter of a MiB. */
const PEM_BYTES_MAX = 4 * 1024 * 1024;

export interface TlsFiles {
	/** The gateway's certificate and its key, as PEM. */
	readonly certFile: string;
	readonly keyFile: string;
	/** Certificates of those who may sign clients' certificates. With it, each client needs one. */
	readonly trustedCaFile?: string;
}

function readPem(path: string): Buffer {
	// Node.js takes an empty string for a missing option, and an empty buffer for a wrong file.
	return Buffer.from(readText(path, "a file for TLS", PEM_BYTES_MAX));
}

/** @throws Error if a file cannot be read */
export function credentialsOf({ certFile, keyFile, trustedCaFile }: TlsFiles): TlsOptions {
	const own = { cert: readPem(certFile), key: readPem(keyFile) };
	if (trustedCaFile === undefined) return own;
	const ca = readPem(trustedCaFile);
	// Without an authority, Node.js would trust the public ones.
	if (!ca.includes("CERTIFICATE-----")) throw new Error(`${trustedCaFile} holds no certificate in PEM`);
	return { ...own, ca, requestCert: true, rejectUnauthorized: true };
}
