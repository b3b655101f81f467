/** `balsa view`: serves the page of a cluster, and prints the links to it. */
import { setTimeout as sleep } from "node:timers/promises";
import { renderUnicodeCompact } from "uqr";
import type { BalsaClient } from "../../../platform/node/client/client.ts";
import { type ConnectionOptions, withAwaitedClient, withClient } from "../../connect/connection.ts";
import type { Target } from "../../connect/target.ts";
import { entitiesOf } from "../../entities/entities-file.ts";
import { CommandFailure, refused, usage } from "../../terminal/exit.ts";
import type { Output } from "../../terminal/output.ts";
import { setInput } from "./emulated.ts";
import { Live } from "./live.ts";
import { Overview } from "./overview.ts";
import { newToken, ViewServer } from "./server.ts";
import { reachable, tokensIn } from "./share.ts";

export interface ViewOptions extends ConnectionOptions {
	listen?: string;
	prefix: string;
	allowWrites?: boolean;
	entities?: string;
	share?: string;
	keepTrying?: boolean;
}

const SHARED_ADDRESS = "0.0.0.0:7080";
/** A revoked link works for at most this long. */
const LINKS_MS = 1000;
const AGAIN_MS = 1000;

function linksOf({ token, url, writeToken }: ViewServer, share: string | undefined): string {
	const [first, second] = [writeToken ?? token, token].map((each) => `${reachable(url)}#live=${each}`);
	const lines = [`Open ${first}`];
	if (writeToken !== undefined) lines.push(`That link can change values. This one cannot: ${second}`);
	if (share !== undefined) {
		lines.push(renderUnicodeCompact(first, { border: 4 }));
		lines.push(`The QR code has the first link. It lasts through restarts. To revoke all links, delete ${share}`);
		if (/\/\/(127\.|\[::1\])/.test(first))
			lines.push("A phone cannot reach this address. Check --listen and this computer's network.");
	}
	return `${lines.join("\n")}\n`;
}

/** Prints the links, and again whenever their file or this computer's address has changed. */
async function offerLinks(
	server: ViewServer,
	options: ViewOptions,
	output: Output,
	signal: AbortSignal,
): Promise<void> {
	const { allowWrites, share } = options;
	const passing = { read: newToken(), write: newToken() };
	for (let printed = ""; !signal.aborted; await sleep(LINKS_MS, 0, { signal }).catch(() => {})) {
		const { read, write } = share === undefined ? passing : tokensIn(share);
		server.setTokens(read, allowWrites ? write : undefined);
		const links = linksOf(server, share);
		if (links !== printed) output.out(links);
		printed = links;
	}
}

/** Serves until the signal. @throws CommandFailure */
export async function serve(options: ViewOptions, output: Output, outer: AbortSignal): Promise<void> {
	const { prefix, share, timeout } = options;
	const listen = options.listen ?? (share === undefined ? undefined : SHARED_ADDRESS);
	if (share !== undefined && /:0+$/.test(`${listen}`))
		throw usage("a link that lasts needs a fixed port: give --listen a port other than 0");
	const entities = entitiesOf(options, "the page has no controls");
	const ended = new AbortController();
	const signal = AbortSignal.any([outer, ended.signal]);

	async function withServer(task: (server: ViewServer) => Promise<void>): Promise<void> {
		const server = await ViewServer.open(listen).catch((error: Error) => {
			throw refused(`NO_VIEW: ${error.message}; if the address is in use, give another with --listen`);
		});
		server.isForOwner = options.allowWrites === true || share !== undefined || entities.length > 0;
		// In both cases that token is for other people, who may only look.
		server.tokenMayStrike = !options.allowWrites && share === undefined;
		await Promise.all([offerLinks(server, options, output, signal), task(server)]).finally(() => {
			ended.abort();
			server.close();
		});
	}

	async function show(server: ViewServer, client: BalsaClient, target: Target): Promise<void> {
		const live = new Live(client, target, prefix);
		server.strike = live.emulated?.strike.bind(live.emulated);
		server.setInput = live.emulated && setInput;
		server.overview = new Overview(client, target, prefix, timeout, entities);
		await live.run((events) => server.publish(events), signal);
	}

	/** A local cluster ends with its launcher, and the next one has other addresses and keys. */
	async function showEach(server: ViewServer): Promise<void> {
		const outlast = (error: unknown) => {
			if (!(error instanceof CommandFailure)) throw error;
			server.forgetCluster();
		};
		for (; !signal.aborted; await sleep(AGAIN_MS, 0, { signal }).catch(() => {}))
			await withAwaitedClient(options, signal, (client, target) => show(server, client, target).catch(outlast));
	}

	// A bookmark must also open while the boards are off, so a command that waits for them starts its server first.
	if (options.keepTrying || share !== undefined) await withServer(showEach);
	else await withClient(options, (client, target) => withServer((server) => show(server, client, target)));
}
