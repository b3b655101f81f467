/** The command gateway: etcd's API for the cluster. */
import { lookup } from "node:dns/promises";
import { once } from "node:events";
import { setFlagsFromString } from "node:v8";
import { type Command, InvalidArgumentError } from "commander";
import { type ClientSecret, readClientFile } from "../../platform/node/files/secret-file.ts";
import { addConnectionOptions, type ConnectionOptions } from "../connect/connection.ts";
import { awaitTarget, targetOf } from "../connect/target.ts";
import type { GatewayOptions } from "../gateway/gateway.ts";
import { hostOf, isLoopback } from "../gateway/json/browsers.ts";
import { refused, usage } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";

interface GatewayCommandOptions extends ConnectionOptions {
	keepTrying?: boolean;
	/** False after --no-key. */
	key: boolean;
	listen: string;
	listenMetrics: string;
	advertiseClientUrls?: string;
	otlpEndpoint?: string;
	certFile?: string;
	keyFile?: string;
	trustedCaFile?: string;
}

/** etcd's own address for clients, and the next free one. */
const LISTEN = "127.0.0.1:2379";
const LISTEN_METRICS = "127.0.0.1:2381";
const TIMEOUT_MS = 10_000;

/** @returns the text, if it is HOST:PORT or [IPV6]:PORT */
export function listenAddress(text: string): string {
	const port = Number(/^(?:\[[\da-fA-F:]+\]|[A-Za-z0-9._-]+):(\d{1,5})$/.exec(text)?.[1]);
	if (!(port <= 65535)) throw new InvalidArgumentError("It must be HOST:PORT.");
	return text;
}

function webAddress(text: string): string {
	const url = URL.parse(text);
	if (url === null || !/^https?:$/.test(url.protocol))
		throw new InvalidArgumentError("It must be like http://127.0.0.1:4318.");
	return url.href;
}

/** @returns the files for TLS, or nothing without them */
function tlsOf({ certFile, keyFile, trustedCaFile }: GatewayCommandOptions): Pick<GatewayOptions, "tls"> {
	if (certFile !== undefined && keyFile !== undefined)
		return { tls: { certFile, keyFile, ...(trustedCaFile === undefined ? {} : { trustedCaFile }) } };
	if (certFile === undefined && keyFile === undefined && trustedCaFile === undefined) return {};
	throw usage("TLS needs both --cert-file and --key-file");
}

/** Strangers must not get all rights, which the cluster's key gives, and so does a cluster without one. */
async function checkReach({ key, listen, secretFile, trustedCaFile }: GatewayCommandOptions): Promise<void> {
	if (!key || trustedCaFile !== undefined || (secretFile !== undefined && readClientFile(secretFile).user)) return;
	const addresses = await lookup(hostOf(listen), { all: true }).catch(failToListen);
	if (addresses.every(({ address }) => isLoopback(address))) return;
	throw refused(
		`NO_KEY: anyone who reaches ${listen} could change everything, even the members. Give the gateway a client's key with --secret-file (\`balsa user add\`), or demand client certificates with --trusted-ca-file, or accept that with --no-key`,
	);
}

function failToListen(error: Error): never {
	throw refused(
		`NO_GATEWAY: ${error.message}; if an address is in use, give others with --listen and --listen-metrics`,
	);
}

/** @returns a line about whose rights the callers get; none if the cluster has no key, and so no rights */
function rightsLine(key: ClientSecret | undefined, { secretFile, trustedCaFile }: GatewayCommandOptions): string {
	if (key === undefined) return "";
	const callers = trustedCaFile === undefined ? "Everyone who reaches the gateway" : "Each caller with a certificate";
	if (key.user) return `${callers} has the rights of the client's key in ${secretFile} (\`balsa user list\`)\n`;
	return `${callers} has all rights of the cluster's key. Give the gateway a client's key instead (\`balsa user add\`, docs/security.md)\n`;
}

/** Runs the gateway until the process is told to end. */
async function run(options: GatewayCommandOptions, output: Output): Promise<void> {
	const tls = tlsOf(options);
	await checkReach(options);
	const ending = new AbortController();
	const asked = once(ending.signal, "abort");
	for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, () => ending.abort());
	const { advertiseClientUrls, listen, listenMetrics, otlpEndpoint } = options;
	const target = await (options.keepTrying ? awaitTarget : targetOf)(options, ending.signal);
	if (target === undefined) return;
	const cluster = { ...target, timeoutMs: options.timeout };
	// On a machine with much memory, V8 lets the heap grow to four times what lives in it.
	setFlagsFromString("--optimize-for-size --heap-growing-percent=25");
	// gRPC takes longer to load than most commands run.
	const { Gateway } = await import("../gateway/gateway.ts");
	const gateway = await Gateway.open({
		cluster,
		listen,
		listenMetrics,
		otlpEndpoint,
		...tls,
		...(advertiseClientUrls === undefined ? {} : { clientUrl: advertiseClientUrls }),
	}).catch(failToListen);
	const ports = `etcd's API at port ${gateway.port}, metrics and health at port ${gateway.metricsPort}\n`;
	output.out(`${ports}${rightsLine(cluster.key, options)}`);
	await asked;
	await gateway.close();
}

export function addGatewayCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("gateway"), TIMEOUT_MS)
		.description(
			"Serve etcd's version 3 API for the cluster, until Ctrl-C or SIGTERM. Then etcdctl, etcd's client libraries and curl work with it. Any number of gateways may run. Each caller has the rights of the gateway's key.",
		)
		.option(
			"--listen <host:port>",
			"where it listens. An address that other machines reach needs a client's key, --trusted-ca-file or --no-key",
			listenAddress,
			LISTEN,
		)
		.option("--no-key", "let anyone who reaches --listen change everything, without a client's key or a certificate")
		.option(
			"--listen-metrics <host:port>",
			"where /metrics, /health and /ready are, over HTTP",
			listenAddress,
			LISTEN_METRICS,
		)
		.option("--keep-trying", "wait for a cluster that cannot be found yet, instead of ending")
		.option("--advertise-client-urls <url>", "the gateway's URL in etcd's list of members; by default that of --listen")
		.option("--otlp-endpoint <url>", "an OpenTelemetry collector that gets what `balsa trace` shows", webAddress)
		.option("--cert-file <path>", "certificate of the gateway, for TLS")
		.option("--key-file <path>", "private key of that certificate")
		.option(
			"--trusted-ca-file <path>",
			"CA certificate for client certificates; with this option, every client needs a certificate",
		)
		.addHelpText(
			"after",
			`${example("gateway", "gateway --listen 0.0.0.0:2379 --secret-file gateway.key")}\n  etcdctl put colour blue`,
		)
		.action((options: GatewayCommandOptions) => run(options, output));
}
