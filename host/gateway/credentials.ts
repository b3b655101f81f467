/** TLS for the gateway's clients, with the files that `etcd` takes. */
import { ServerCredentials } from "@grpc/grpc-js";
import { readLimited } from "../../platform/node/files/limited-file";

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
	return readLimited(path, PEM_BYTES_MAX, "a file for TLS");
}

/** @throws Error if a file cannot be read or holds no certificate */
export function credentialsOf(files: TlsFiles | undefined): ServerCredentials {
	if (files === undefined) return ServerCredentials.createInsecure();
	const trusted = files.trustedCaFile === undefined ? null : readPem(files.trustedCaFile);
	const pair = { cert_chain: readPem(files.certFile), private_key: readPem(files.keyFile) };
	return ServerCredentials.createSsl(trusted, [pair], trusted !== null);
}
