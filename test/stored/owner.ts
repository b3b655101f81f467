/** The program "owner", whose boards serve the page and post their problems. */
import { randomInt } from "node:crypto";
import type { SavedPace } from "../../application/alerts/pace.ts";
import type { Post } from "../../application/alerts/post.ts";
import { type Purpose, sealUrl, URLS } from "../../application/alerts/records.ts";
import { readSecrets } from "../../core/journal/secret.ts";
import type * as Alerts from "../../host/exports/alerts.ts";
import type * as Page from "../../host/exports/page.ts";
import type { Board, BoardsOptions } from "../../host/exports/testing.ts";
import { askPage } from "../../host/testing/page.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { type Kit, Site } from "../release/site.ts";

export const URL_OF = { problems: "https://phone.invalid/topic?auth=abc", alive: "http://watch.invalid/ping" };
/** Its total is set by hand. */
export const FUSE = { total: 32, least: 6, most: 16, seconds: 300, maxAgeMs: Infinity };
const ENTITIES = { boards: { 2: "Cellar" }, "pump/mode": { type: "switch", on: "auto", off: "stop", job: "pump" } };

/** What the boards of a release have told the outside, in owner.json. */
export interface Told {
	/** For reading, and for writing. */
	readonly tokens: readonly string[];
	readonly state: object;
	readonly posts: readonly (Post & { readonly url: string })[];
}

/** @returns the noted seconds of the lease of values, which is longer than that of a job and shorter than that of the fuse */
export function checkpointOf({ member }: Board): number {
	const { remaining, seconds } = member!.store.leases;
	return remaining[seconds.findIndex((length) => length > 60 && length < FUSE.seconds)];
}

/** @returns the places 5 to 7 of a board's setting `alertsMemo` */
export function memoOf({ chip }: Board): { pace?: SavedPace; unstored?: string[][]; unanswered?: string } {
	const { 5: pace, 6: unstored, 7: unanswered } = JSON.parse(chip.nvs.get("alertsMemo") || "[]");
	return { pace, unstored, unanswered };
}

/** @returns what the page of board 2 says to this token */
export async function stateOf(site: Site, token: string) {
	return JSON.parse((await askPage(site.boards, site.board(2), "GET /state", { token })).text);
}

/** Stores a URL as `balsa alerts` does. */
export function putUrl(site: Site, purpose: Purpose): Promise<void> {
	const [secret] = readSecrets(site.board(2).chip.flash);
	const sealed = sealUrl(NODE_CIPHER, secret, () => randomInt(256), URL_OF[purpose])!;
	return site.run(2, ({ cluster }) => cluster.put(URLS + purpose, sealed));
}

export function serveOwner(kit: Kit): void {
	const { alarm, cluster, sendAlerts, servePage } = kit as Kit & typeof Alerts & typeof Page;
	servePage(cluster, "pump", ENTITIES);
	sendAlerts(cluster);
	cluster.lead("pump", { onStart() {}, onStop() {} });
	if (cluster.id === 2) cluster.watch("alarm", (_, text) => alarm(cluster, "küche", text));
}

/** @returns boards that do not run `serveOwner` yet, and the list that gets their posts */
export async function startOwner(options: Partial<BoardsOptions> = {}) {
	const program = new URL("./owner.program.js", import.meta.url);
	const site = await Site.start({ boards: { program, key: true, ...options } }, options.seed);
	const posts: Told["posts"][number][] = [];
	for (const { chip } of site.boards.all)
		chip.server.answer = (post, url) => {
			posts.push({ ...post, url });
			return 200;
		};
	return { boards: site.boards, posts, site };
}
