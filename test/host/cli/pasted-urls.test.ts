/** Copying a URL from a page or a chat adds characters that nobody sees. */
import assert from "node:assert/strict";
import { openUrl, URLS } from "../../../application/alerts/records.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { useQuickTime } from "../../quick-time.ts";
import { HostCluster } from "./host-cluster.ts";

const SECRET = { id: 7, bytes: Uint8Array.from({ length: 32 }, (_, at) => 7 * at) };
const CLEAN = "http://127.0.0.1:1/topic";

describe("a pasted URL", () => {
	useQuickTime();
	const cluster = HostCluster.ofSuite(1, 0, undefined, [SECRET]);

	it("is refused for the alerts if an invisible character would name another topic", async () => {
		for (const pasted of [`${CLEAN}\u200b`, `\u202a${CLEAN}\u202c`, CLEAN.replace("top", "top\u00ad")]) {
			const { code, error } = await cluster.balsa("alerts", "--url", pasted);
			assert.match(`${code} ${error}`, /^2 balsa: --url has an invisible character/);
		}
	});

	it("is refused if signs of life would use up the messages of ntfy.sh", async () => {
		// Without its key the cluster stores nothing, and its member has no program that could post.
		const said = async (option: string, url: string) => {
			const { code, error } = await cluster.balsa("alerts", option, url, "--timeout", "100");
			return `${code} ${error}`;
		};
		for (const url of ["https://ntfy.sh/a", "http://NTFY.sh.:80/a", "https://ntfy.sh"])
			assert.match(await said("--alive-url", url), /^2 balsa: --alive-url cannot be at ntfy\.sh.*hc-ping/);
		assert.doesNotMatch(await said("--url", "https://ntfy.sh/a"), /^2 |250/);
		assert.doesNotMatch(await said("--alive-url", "https://ntfy.sh.invalid/a"), /^2 |250/);
	});

	it("is stored for the alerts without the spaces around it", async () => {
		const balsa = (...words: string[]) => cluster.balsa(...words, "--secret-file", cluster.keyFile);
		for (const pasted of [`${CLEAN}\u00a0`, ` ${CLEAN}\r\n`]) {
			const command = balsa("alerts", "--url", pasted, "--alive-url", "off");
			let hasEnded = false;
			void command.then(() => (hasEnded = true));
			// This stands in for the board that sends the trial message.
			while (!hasEnded) await balsa("put", "balsa/alerts/trial", "1 200");
			assert.equal((await command).code, 0);
			const { out } = await balsa("get", "--hex", Buffer.from(`${URLS}problems`).toString("hex"));
			assert.equal(openUrl(NODE_CIPHER, SECRET.bytes, Uint8Array.from(Buffer.from(out.trim(), "hex"))), CLEAN);
		}
	});
});
