/** `sendAlerts` and `balsa alerts`, with servers on loopback. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { existsSync, globSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { sealUrl, URLS } from "../../../application/alerts/records.ts";
import { waitFor } from "../../../host/emulator/expect.ts";
import { BUILD } from "../../../host/paths.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { visit } from "../../../scripts/harness/browser.ts";
import { freePort } from "../../../scripts/harness/ports.ts";
import { commandsIn } from "../../docs/commands.ts";
import { runCommand } from "../../host/cli/in-process.ts";
import { button, see } from "../../host/page/panes.ts";
import { PATIENCE_MS } from "../launcher.ts";
import { Program } from "../program.ts";
import type { Site } from "./site.ts";

const TOPIC = "secret-topic";
const NTFY = join(BUILD, "ntfy/bin/ntfy");
const OFF = "0 problems: off\nsign of life: off";

export function alerts(site: Site): void {
	let url: string;
	let printed = "";
	let status = 200;
	let ntfy: Program | undefined;
	/** The path and the message of each post. */
	const posts: string[] = [];
	const server = createServer(async (request, answer) => {
		posts.push(`${request.url} ${JSON.parse(await text(request)).message}`);
		answer.writeHead(status).end();
	});

	/** @returns the exit code, and what the command has printed */
	async function type(...words: string[]): Promise<string> {
		const { code, error, out } = await runCommand(words);
		printed += out + error;
		return `${code} ${(out + error).trim()}`;
	}

	before(async () => {
		await once(server.listen(0, "127.0.0.1"), "listening");
		url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${TOPIC}`;
	});
	after(async () => {
		// Alerts without a server would be a problem on the page of the later tests.
		await type("alerts", "--url", `${url}/later`, "--alive-url", "off");
		server.unref();
		ntfy?.child.kill("SIGTERM");
		await ntfy?.ended();
	});

	it("reach a server only once it is named, and nothing shows its URL", async () => {
		const { folder, launcher } = site;
		await launcher.until(/board 1: would post: All is well/);
		assert.equal(await type("alerts"), OFF);
		for (const bad of [url.slice(7), url.replace("//", "//me:pw@"), `${url}\r\nX: 1`, url + "x".repeat(230)])
			assert.match(await type("alerts", "--url", bad), /^2 balsa: --url /);
		assert.equal(posts.length, 0);

		const [setOne] = commandsIn("docs/tutorial.md", "balsa alerts", { "https://ntfy.sh/YOUR-TOPIC": url });
		const [setBoth] = commandsIn("docs/alerts.md", "balsa alerts", {
			"https://ntfy.sh/a-topic-that-nobody-guesses": url,
			"https://hc-ping.com/YOUR-UUID": `${url}/alive`,
		});
		status = 429;
		assert.match(await type(...setOne), /^1 problems: board 1 cannot post: .* 429\n.*NOT_POSTED/s);
		status = 200;
		const sent = /^0 problems: board 1 has sent a trial message\nsign of life: board 1 has sent/;
		assert.match(await type("alerts", "--alive-url", `${url}/alive`), sent);
		await launcher.until(() => posts.includes(`/${TOPIC}/alive All is well (board 2)`));

		const messages = () => posts.filter((line) => line.includes("cellar"));
		await type("put", "cellar/3", '41 °C 🌱\r\n"');
		await launcher.until(() => messages().length > 0);
		await type("delete", "cellar/3");
		await launcher.until(() => messages().length > 1);
		assert.deepEqual(messages(), [`/${TOPIC} cellar: 41 °C 🌱  " (board 3)`, `/${TOPIC} Over: cellar (board 3)`]);

		assert.match(await type(...setBoth), sent);
		assert.match(await type("get", "--prefix", "balsa/"), /^0 .*alerts\/url\/problems/s);
		for (const words of [["status", "--json"], ["log"]]) assert.match(await type(...words), /^0/);
		assert.equal(await type("alerts", "--url", "off", "--alive-url", "off"), OFF);
		const files = globSync(join(folder, "**")).filter((path) => statSync(path).isFile() && !path.endsWith(".settings"));
		for (const path of files) assert.ok(!readFileSync(path).includes(TOPIC), path);
		assert.ok(files.length > 0);
		assert.doesNotMatch(printed + launcher.output, new RegExp(TOPIC));
	});

	it("name the option that repairs a URL of another cluster's key, as a restore leaves it", async () => {
		const sealed = sealUrl(NODE_CIPHER, { id: 1, bytes: new Uint8Array(32) }, () => 7, url) as Uint8Array;
		for (const purpose of ["problems", "alive"])
			assert.match(await type("put", "--hex", Buffer.from(URLS + purpose).toHex(), sealed.toHex()), /^0/);
		assert.match(await type("alerts"), /^1 problems: .*another cluster key.* --url\nsign of life: .* --alive-url\n/);
		const repaired = /^1 problems: board \d has sent .*\nsign of life: .* --alive-url\n/;
		assert.match(await type("alerts", "--url", url), repaired);
		assert.match(await type("alerts", "--alive-url", url), /^0 /);
	});

	if (!existsSync(NTFY)) console.log("  The test with ntfy is skipped: `npm run setup` fetches it with micromamba.");
	else
		it("bring an alarm and its end to ntfy, and that the owner can mark as seen", async () => {
			const { folder, links, phone } = site;
			const address = `127.0.0.1:${await freePort()}`;
			writeFileSync(join(folder, "ntfy.yml"), `listen-http: "${address}"\nvisitor-request-limit-burst: 100000\n`);
			ntfy = new Program(NTFY, ["serve", "--config", join(folder, "ntfy.yml")]);
			await ntfy.until(/Listening on/);
			const shown = async (): Promise<string[]> => {
				const lines = (await (await fetch(`http://${address}/well/json?poll=1`)).text()).match(/.*dry.*/g) ?? [];
				return lines.map((line) => JSON.parse(line).message);
			};
			const messages = (count: number) => waitFor("a message", PATIENCE_MS, shown, ({ length }) => length >= count);
			assert.match(await type("alerts", "--url", `http://${address}/well`), /^0/);
			await type("put", "dry", "41 °C");
			await messages(1);
			await visit(phone, links.write);
			await button(phone, "Seen").tap();
			await see(phone, ':text-is("Saved")');
			assert.match(await type("get", "balsa/alerts/posted"), /^(0 )?=0 ALARM dry$/m);
			assert.match(await type("status"), /^ALARM: dry: 41 °C/m);
			await type("delete", "dry");
			assert.deepEqual(await messages(2), ["dry: 41 °C", "Over: dry"]);
		});
}
