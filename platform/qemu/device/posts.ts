/**
 * The natives of platform/moddable/alerts on the emulated board, which reaches no server. The console shows each post. If a URL is
 * set, the host sends the post (host/emulator/posts.ts). The URL gets there through the settings, because the console is logged.
 */
import { UNDER_WAY } from "../../../application/alerts/post.ts";
import { textFrom } from "../../../core/bytes.ts";
import { postAnswer } from "../application/natives";
import { say } from "../application/wiring.ts";
import { print } from "../board";
import { settingWrite } from "./drivers";

/** Of the latest post that the host was given; 0 for one without a URL. With a first value, it would be frozen into flash. */
let number: number;

export function postBegin(url: string, body: Uint8Array): boolean {
	const json = textFrom(body, 0, body.length);
	say(`${url === "" ? "would post" : "posts"}: ${JSON.parse(json).message}`);
	// It differs from the number of the answer that the host has written last, also after a restart.
	number = url === "" ? 0 : 1 + ((postAnswer() >>> 10) % 0xfffff);
	if (number === 0) return true;
	settingWrite("post", `${url} ${encodeURIComponent(json)}`);
	print(`firmware: post ${number}`);
	return true;
}

export function postOutcome(): number {
	const answer = postAnswer();
	return number === 0 ? 200 : answer >>> 10 === number ? answer & 0x3ff : UNDER_WAY;
}
