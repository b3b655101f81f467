/**
 * `npm run check -- patroni`: Debian's Patroni runs two PostgreSQL servers, with five boards behind a gateway as its store. It must
 * keep its primary when the leading board is killed, and fail over when the primary is.
 */

import { expect, pause, waitFor } from "../../host/emulator/expect.ts";
import { check } from "../../host/gateway/failure.ts";
import { npmCommand } from "../../host/terminal/npm-command.ts";
import { withPrefix } from "../../platform/node/client/client.ts";
import { type Boards, withBoards } from "../harness/boards/boards.ts";
import { openGateway } from "../harness/boards/gateway.ts";
import { runProgram, type Say, seconds } from "../harness/boards/program.ts";
import { SCOPE, type Server, SHARED_SETTINGS, Site } from "./patroni/servers.ts";

const KEYS = `/service/${SCOPE}/`;
const LIMIT_MS = 180_000;
/** A lease that nobody renews has ended by then, and the replica has noticed it. */
const QUIET_MS = 1000 * (SHARED_SETTINGS.ttl + 2 * SHARED_SETTINGS.loop_wait);
/** A server that was demoted for a moment has a new start. */
const STATE = "select pg_is_in_recovery(), pg_postmaster_start_time()";

async function until(server: Server, statement: string, result: string): Promise<void> {
	const ask = () => pause(1000).then(() => server.sql(statement));
	await waitFor(`${server.name} to answer "${statement}" with ${result}`, LIMIT_MS, ask, (seen) => seen === result);
}

/** Writes a row at the primary, and waits for it at a server. */
async function write(primary: Server, reader: Server, row: number): Promise<void> {
	const error = await primary.sql(`create table if not exists rows (id int); insert into rows values (${row})`);
	expect(error === "", `${primary.name} to take a row`, error);
	await until(reader, "select count(*) from rows", `${row}`);
}

/** @returns who has Patroni's lock, and since which revision */
async function lockOf({ client }: Boards): Promise<string> {
	const { createRevision, value } = check(await client.get(`${KEYS}leader`));
	return `${Buffer.from(value)} since revision ${createRevision}`;
}

async function killLeadingBoard(boards: Boards, servers: readonly Server[], say: Say): Promise<void> {
	const look = async () =>
		[await lockOf(boards), ...(await Promise.all(servers.map((one) => one.sql(STATE))))].join(", ");
	const before = await look();
	const { id, term } = await boards.leader();
	await boards.cluster.request({ command: "node", action: "kill", id });
	await pause(QUIET_MS);
	const next = await boards.leader(boards.alive, term + 1);
	const after = await look();
	expect(after === before, `no failover, but still ${before}`, after);
	say(
		`Board ${id} was killed, and board ${next.id} leads. After ${seconds(QUIET_MS)}, the lock is still with ${await lockOf(boards)}.`,
	);
}

async function failOver(boards: Boards, site: Site, say: Say) {
	await boards.leader();
	const gateway = `127.0.0.1:${(await openGateway(boards)).port}`;
	const first = await site.start("first", gateway);
	await until(first, "select count(*) from pg_roles where rolname = 'replicator'", "1");
	const second = await site.start("second", gateway);
	await write(first, second, 1);
	say(`The lock is with ${await lockOf(boards)}, and second replicates.`);

	await killLeadingBoard(boards, [first, second], say);
	await write(first, second, 2);

	const killedMs = performance.now();
	first.kill();
	await until(second, "select pg_is_in_recovery()", "f");
	const failoverMs = Math.round(performance.now() - killedMs);
	await write(second, second, 3);
	const lock = await lockOf(boards);
	expect(lock.startsWith("second "), "second to have the lock", lock);
	say(`The primary was killed. After ${seconds(failoverMs)}, second is the primary, with all rows.`);

	const { pairs } = check(await boards.client.range(...withPrefix(KEYS)));
	const valueBytes = Object.fromEntries(pairs.map(({ key, value }) => [Buffer.from(key), value.length]));
	say(`Bytes of Patroni's values: ${JSON.stringify(valueBytes)}`);
	return { failoverMs, valueBytes };
}

const command = npmCommand(
	"check -- patroni",
	"Lets Patroni fail over between two PostgreSQL servers, with five boards as its store.",
);
await runProgram(command, async (_options, say) => {
	const site = new Site();
	return withBoards("patroni-boards", (boards) => failOver(boards, site, say)).catch((error) => {
		for (const { log, name } of site.servers) error.message += `\nThe end of the log of ${name}:\n${log.slice(-3000)}`;
		throw error;
	});
});
