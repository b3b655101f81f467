/** The command mqtt: a bridge to an MQTT broker and to Home Assistant. */
import { X509Certificate } from "node:crypto";
import { type Command, InvalidArgumentError } from "commander";
import { isSensor } from "../../application/page/entity.ts";
import { type ClusterId, clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import { addConnectionOptions, type ConnectionOptions, withAwaitedClient } from "../connect/connection.ts";
import { readEntities } from "../entities/entities-file.ts";
import type { Login } from "../mqtt/broker.ts";
import { readText } from "../system/text-file.ts";
import { usage } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";
import { clusterId } from "../terminal/parse.ts";
import { untilEnded } from "./keys/watch-command.ts";

interface MqttOptions extends ConnectionOptions {
	prefix?: string;
	topic: string;
	replaceCluster?: ClusterId;
	entities?: string;
	readOnly?: boolean;
	discovery: boolean;
	discoveryPrefix: string;
	username?: string;
	passwordFile?: string;
	caFile?: string;
	certFile?: string;
	keyFile?: string;
}

const TIMEOUT_MS = 5000;

/** The error does not repeat the text, which may hold a password. */
function brokerOf(given: string): URL {
	const text = given.trim();
	if (text.includes("@")) throw usage("the broker's address must have no user: give --username and --password-file");
	if (!/^mqtts?:\/\/[^/?#]+\/?$/.test(text) || !URL.canParse(text))
		throw usage("the broker must be like mqtt://192.168.1.5, or mqtts://HOST:PORT for TLS");
	return new URL(text);
}

function topicOf(text: string): string {
	if (/^[\w.-]{1,64}(\/[\w.-]{1,64}){0,7}$/.test(text)) return text;
	throw new InvalidArgumentError('It must be like barn/pumps: up to 8 levels of letters, digits, ".", "-" and "_".');
}

/** @returns the text of an option's file; undefined without the option */
function fileOf(option: string, path: string | undefined): string | undefined {
	try {
		return path === undefined ? undefined : readText(path, `the file of ${option}`);
	} catch (error) {
		throw usage(`${option}: ${(error as Error).message}; check the name`);
	}
}

function tlsOf(url: URL, { caFile, certFile, keyFile }: MqttOptions): Login {
	if (url.protocol !== "mqtts:" && (caFile ?? certFile ?? keyFile) !== undefined)
		throw usage("the files for TLS need a broker whose address begins with mqtts://");
	if ((certFile === undefined) !== (keyFile === undefined)) throw usage("give both --cert-file and --key-file");
	const [ca, cert, key] = [fileOf("--ca-file", caFile), fileOf("--cert-file", certFile), fileOf("--key-file", keyFile)];
	try {
		// TLS would take any text, and then trust nobody.
		if (ca !== undefined) new X509Certificate(ca);
	} catch {
		throw usage("--ca-file must hold a certificate in PEM format");
	}
	if (cert === undefined || key === undefined) return ca === undefined ? {} : { ca };
	try {
		// An import would load the module at the start of every command in the bundle.
		process.getBuiltinModule("node:tls").createSecureContext({ cert, key });
	} catch (error) {
		throw usage(`--cert-file and --key-file must be a pair in PEM format: ${(error as Error).message}`);
	}
	return { cert, key, ...(ca === undefined ? {} : { ca }) };
}

function userOf({ passwordFile, username }: MqttOptions): Login {
	if (username === undefined && passwordFile !== undefined) throw usage("--password-file needs --username");
	const password = fileOf("--password-file", passwordFile)?.replace(/[\r\n]+$/, "");
	if (password !== undefined && !/^[^\r\n]{1,1024}$/.test(password))
		throw usage("--password-file must hold one line, with the password");
	return { ...(username === undefined ? {} : { username }), ...(password === undefined ? {} : { password }) };
}

async function run(broker: string, options: MqttOptions, output: Output): Promise<void> {
	const { prefix, topic } = options;
	const url = brokerOf(broker);
	const login = { ...userOf(options), ...tlsOf(url, options) };
	if (options.entities === undefined && prefix === undefined)
		throw usage(
			'say which keys MQTT gets: give --entities FILE, a --prefix such as pump/, or --prefix "" for all keys',
		);
	const entities = options.entities === undefined ? [] : readEntities(options.entities, prefix ?? "", options.warn);
	const control = entities.find((entity) => !isSensor(entity));
	if (options.readOnly && control !== undefined)
		throw usage(`with --read-only, "${control.key}" cannot be a ${control.type}: declare it as a sensor`);
	const { Bridge } = await import("../mqtt/bridge.ts");
	await untilEnded((signal) =>
		withAwaitedClient(options, signal, (client, target) => {
			const bridge = new Bridge(client, target, {
				url,
				login,
				topic,
				replacedCluster: options.replaceCluster && clusterIdText(options.replaceCluster),
				prefix,
				entities,
				discoveryPrefix: options.discovery ? options.discoveryPrefix : undefined,
				isReadOnly: options.readOnly === true,
				timeoutMs: options.timeout,
				say: (line) => output.out(`${line}\n`),
				warn: (line) => output.error(`balsa: warning: ${line}`),
			});
			return bridge.run(signal);
		}),
	);
}

export function addMqttCommand(balsa: Command, output: Output): void {
	addConnectionOptions(balsa.command("mqtt"), TIMEOUT_MS)
		.description(
			"Bridge the cluster to an MQTT broker and to Home Assistant, until Ctrl-C or SIGTERM. Keys become retained topics, and commands become writes.",
		)
		.argument("<broker>", "mqtt://HOST[:PORT], or mqtts://HOST[:PORT] for TLS")
		.option("--prefix <text>", 'bridge all keys that begin with it, and not only the entities; "" means every key')
		.option("--topic <topic>", "prefix of all topics; each cluster at a broker needs its own", topicOf, "balsa")
		.option(
			"--replace-cluster <hex>",
			"take the topics over from the cluster with this id, as after a restore",
			clusterId,
		)
		.option(
			"--entities <file>",
			"JSON that declares keys as switch, button, number, select, output, sensor or binary_sensor",
		)
		.option("--read-only", "only publish keys, and accept no writes from MQTT")
		.option("--discovery-prefix <topic>", "where Home Assistant looks for devices", topicOf, "homeassistant")
		.option("--no-discovery", "announce nothing to Home Assistant")
		.option("--username <name>", "the user at the broker")
		.option("--password-file <path>", "a file with that user's password")
		.option(
			"--ca-file <path>",
			"CA certificate for checking the broker's certificate; by default the usual public authorities",
		)
		.option("--cert-file <path>", "certificate of the bridge, if the broker demands one")
		.option("--key-file <path>", "private key of that certificate")
		.addHelpText(
			"after",
			`
Give --entities, --prefix or both. The value of such a KEY is at balsa/state/KEY, and everyone who may publish to
balsa/set/KEY can change it (docs/mqtt.md).
${example("mqtt mqtt://192.168.1.5 --entities entities.json")}`,
		)
		.action((broker: string, options: MqttOptions) => run(broker, options, output));
}
