/**
 * `npm run check -- oracle` gives a real etcd, `core/store` and the model of both the same random commands. It ends with exit code
 * 0 if all answers were equal. Otherwise it prints the command that shows a difference and ends with 1. With `--gateway`,
 * it gives etcd and a gateway the same calls of etcd's API.
 */

import { endingCode, onEnding } from "../../host/system/ending.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { integer } from "../../host/terminal/parse.ts";
import { EtcdClient } from "../harness/etcd-client.ts";
import { EtcdProgram, findEtcd } from "../harness/etcd-program.ts";
import { compareSides, type Side, theStore } from "./oracle/compare.ts";
import { EtcdSubject } from "./oracle/etcd-subject.ts";
import { compareGateway } from "./oracle/gateway/compare.ts";
import { writeRecorded } from "./oracle/recorded.ts";

/** Number of commands in a recording. A test repeats so many in a second. */
const RECORDED = 5000;

interface Options {
	commands: number;
	seed: number;
	etcd: boolean;
	gateway?: boolean;
	json?: boolean;
	record?: boolean;
}

const program = npmCommand(
	"check -- oracle",
	"Gives a real etcd, the store and its model the same random commands, and compares their answers. If etcd is not there, it is unpacked from Debian's package to build/etcd.",
)
	.option("--commands <n>", "number of commands", integer(1, 100_000_000), RECORDED)
	.option("--seed <n>", "seed of the random commands", integer(0, 0xffffffff), 1)
	.option("--no-etcd", "compare the store only with its model, which takes a tenth of the time")
	.option("--gateway", "compare etcd with a gateway in front of three members; --commands counts calls")
	.option("--record", "write the commands and etcd's answers for the tests")
	.option("--json", "print only a line of JSON at the end")
	.parse();

const options = program.opts<Options>();
const { commands, seed } = options;
const say = options.json ? () => {} : console.log;

async function compare(sides: readonly Side[]): Promise<void> {
	const startMs = performance.now();
	const { endings, recorded } = await compareSides(sides, commands, seed, options.record === true, say);
	const seconds = Math.round(performance.now() - startMs) / 1000;
	if (options.record) say(`${writeRecorded(recorded)} bytes recorded`);
	if (options.json) console.log(JSON.stringify({ commands, seed, seconds, endings }));
	for (const ending of Object.keys(endings).sort()) say(`${ending}: ${endings[ending]}`);
	say(`${commands} commands: ${sides.map(({ name }) => name).join(", ")} and the model agree; ${seconds.toFixed(1)} s`);
}

async function compareWithGateway(etcdAddress: string): Promise<void> {
	const startMs = performance.now();
	const { calls, differences, endings } = await compareGateway(etcdAddress, commands, seed, say);
	const seconds = Math.round(performance.now() - startMs) / 1000;
	if (options.json) console.log(JSON.stringify({ commands: calls, seed, seconds, endings, differences }));
	for (const ending of Object.keys(endings).sort()) say(`${ending}: ${endings[ending]}`);
	for (const [about, count] of Object.entries(differences)) say(`intended difference, ${about}: ${count}`);
	say(`${calls} calls: the gateway and etcd agree; ${seconds.toFixed(1)} s`);
}

async function compareWithEtcd(): Promise<void> {
	const server = await EtcdProgram.start(findEtcd());
	const client = new EtcdClient(server.address);
	const etcd = new EtcdSubject(client);
	onEnding(async (signal) => {
		await server.end();
		process.exit(endingCode(signal));
	});
	try {
		await client.ready().catch(() => {
			throw new Error(`etcd does not answer: ${server.lastWords}`);
		});
		if (options.gateway) await compareWithGateway(server.address);
		else await compare([theStore(), { name: "etcd", dialect: "etcd", subject: etcd }]);
	} finally {
		etcd.close();
		client.close();
		await server.end();
	}
}

try {
	if (options.record && !options.etcd) throw new Error("--record needs an etcd: leave out --no-etcd");
	if (options.gateway && (options.record || !options.etcd))
		throw new Error("--gateway needs an etcd and records nothing: leave out --no-etcd and --record");
	await (options.etcd ? compareWithEtcd() : compare([theStore()]));
} catch (error) {
	console.error(`FAILED ${(error as Error).message}`);
	process.exitCode = 1;
}
