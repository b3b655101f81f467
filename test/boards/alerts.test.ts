/** `sendAlerts` and `balsa alerts` on emulated boards, with a server on loopback. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { sealUrl, URLS } from "../../application/alerts/records.ts";
import { main } from "../../host/cli/main.ts";
import { statePath } from "../../host/emulator/state.ts";
import { NODE_CIPHER } from "../../platform/node/drivers/cipher.ts";
import { commandsIn } from "../docs/commands.ts";
import { Program } from "./program.ts";

const TOPIC = "secret-topic";
const PROGRAM = `
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { alarm } from "balsa/recipes";

const cluster = new Cluster();
sendAlerts(cluster);
cluster.watch("cellar/" + cluster.id, (_, text) => alarm(cluster, "cellar", text));
`;

describe("alerts from emulated boards", () => {
	let folder: string;
	let launcher: Program;
	let printed = "";
	let status = 200;
	/** The path and the message of each post. */
	const posts: string[] = [];
	const server = createServer(async (request, answer) => {
		posts.push(`${request.url} ${JSON.parse(await text(request)).message}`);
		answer.writeHead(status).end();
	});

	async function balsa(...words: string[]): Promise<string> {
		let output = "";
		const code = await main(words, { out: (data) => (output += data), error: (data) => (output += data) });
		printed += output;
		return `${code} ${output.trim()}`;
	}

	before(async () => {
		folder = mkdtempSync(join(tmpdir(), "ba-"));
		writeFileSync(join(folder, "main.js"), PROGRAM);
		await once(server.listen(0, "127.0.0.1"), "listening");
		const options = ["--folder", join(folder, "cluster"), "--app", join(folder, "main.js")];
		launcher = new Program(process.execPath, ["scripts/start/start.ts", ...options]);
		process.env["BALSA_STATE"] = statePath(join(folder, "cluster"));
		await launcher.until(() => /^Ready after/m.test(launcher.output) || launcher.child.exitCode !== null);
		assert.equal(launcher.child.exitCode, null, launcher.output);
	});
	after(async () => {
		server.close();
		launcher.child.kill("SIGTERM");
		await launcher.ended();
		delete process.env["BALSA_STATE"];
		rmSync(folder, { recursive: true });
	});

	it("reach a server only once it is named, and nothing shows its URL", async () => {
		const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${TOPIC}`;
		await launcher.until(/board 1: would post: All is well/);
		assert.equal(await balsa("alerts"), "0 problems: off\nsign of life: off");
		for (const bad of [url.slice(7), url.replace("//", "//me:pw@"), `${url}\r\nX: 1`, url + "x".repeat(230)])
			assert.match(await balsa("alerts", "--url", bad), /^2 balsa: --url /);
		assert.equal(posts.length, 0);

		const [setOne] = commandsIn("docs/tutorial.md", "balsa alerts", { "https://ntfy.sh/YOUR-TOPIC": url });
		const [setBoth] = commandsIn("docs/alerts.md", "balsa alerts", {
			"https://ntfy.sh/a-topic-that-nobody-guesses": url,
			"https://hc-ping.com/YOUR-UUID": `${url}/alive`,
		});
		status = 429;
		assert.match(await balsa(...setOne), /^1 problems: board 1 cannot post: .* 429\n.*NOT_POSTED/s);
		status = 200;
		const sent = /^0 problems: board 1 has sent a trial message\nsign of life: board 1 has sent/;
		assert.match(await balsa("alerts", "--alive-url", `${url}/alive`), sent);
		await launcher.until(() => posts.includes(`/${TOPIC}/alive All is well (board 2)`));

		const messages = () => posts.filter((line) => line.includes("cellar"));
		await balsa("put", "cellar/3", '41 °C 🌱\r\n"');
		await launcher.until(() => messages().length > 0);
		await balsa("delete", "cellar/3");
		await launcher.until(() => messages().length > 1);
		assert.deepEqual(messages(), [`/${TOPIC} cellar: 41 °C 🌱  " (board 3)`, `/${TOPIC} Over: cellar (board 3)`]);

		assert.match(await balsa(...setBoth), sent);
		assert.match(await balsa("get", "--prefix", "balsa/"), /^0 .*alerts\/url\/problems/s);
		for (const words of [["status", "--json"], ["log"]]) assert.match(await balsa(...words), /^0/);
		assert.equal(await balsa("alerts", "--url", "off", "--alive-url", "off"), "0 problems: off\nsign of life: off");
		const files = readdirSync(folder, { recursive: true, encoding: "utf8" }).map((name) => join(folder, name));
		const showing = files.filter((path) => statSync(path).isFile() && readFileSync(path).includes(TOPIC));
		assert.deepEqual(
			showing.filter((path) => !path.endsWith(".settings")),
			[],
		);
		assert.doesNotMatch(printed + launcher.output, new RegExp(TOPIC));
	});

	it("name the option that repairs a URL of another cluster's key, as a restore leaves it", async () => {
		const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/${TOPIC}`;
		const sealed = sealUrl(NODE_CIPHER, { id: 1, bytes: new Uint8Array(32) }, () => 7, url) as Uint8Array;
		const hex = (bytes: string | Uint8Array) => Buffer.from(bytes).toString("hex");
		for (const purpose of ["problems", "alive"])
			assert.match(await balsa("put", "--hex", hex(URLS + purpose), hex(sealed)), /^0/);
		assert.match(await balsa("alerts"), /^1 problems: .*another cluster key.* --url\nsign of life: .* --alive-url\n/);
		assert.match(
			await balsa("alerts", "--url", url),
			/^1 problems: board \d has sent .*\nsign of life: .* --alive-url\n/,
		);
		assert.match(await balsa("alerts", "--alive-url", url), /^0 /);
	});
});
