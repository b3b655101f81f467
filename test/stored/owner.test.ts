/** Today's boards go on from what make.ts has stored with a release, and tell their owner the same. */
import assert from "node:assert/strict";
import { decode, encode } from "dns-packet";
import { MDNS_GROUP, MDNS_PORT } from "../../host/testing/esp32/radio.ts";
import { askPage } from "../../host/testing/page.ts";
import { fieldsOf } from "../release/surface/outputs.ts";
import { Golden, Scratch } from "./golden.ts";
import { checkpointOf, FUSE, serveOwner, startOwner, type Told } from "./owner.ts";
import { loadBoards } from "./program.ts";
import { LoneMember } from "./samples.ts";

async function boot(golden: Golden, ids = [1, 2, 3]) {
	const { boards, posts, site } = await startOwner();
	loadBoards(golden, "owner", site);
	for (const id of ids) site.mains.set(id, serveOwner);
	for (const id of ids) site.board(id).powerOn();
	await boards.advance(15_000);
	return { board: site.board(2), boards, posts, site };
}

for (const golden of Golden.having("owner.json"))
	describe(`what boards with a page and alerts stored with ${golden.name}`, () => {
		const told = golden.json<Told>("owner.json");
		const scratch = new Scratch();

		it("keeps both links, and the page's name, routes and fields", async () => {
			const { board, boards } = await boot(golden);
			const names = new Set<string | undefined>();
			boards.network.devices.push({
				hear: ({ bytes, toPort }) => toPort === 40_000 && names.add(decode(Buffer.from(bytes)).answers?.[0].name),
				run() {},
			});
			const bytes = encode({ questions: [{ name: "pump.local", type: "A" }] });
			boards.network.send({ from: 1, fromPort: 40_000, to: MDNS_GROUP, toPort: MDNS_PORT, bytes });
			await boards.until(() => names.has("pump.local"));
			assert.equal((await askPage(boards, board, "GET /", {})).status, 200);
			const state = JSON.parse((await askPage(boards, board, "GET /state", { token: told.tokens[0] })).text);
			for (const field of fieldsOf(told.state, "")) assert.ok(fieldsOf(state, "").includes(field), field);
			const change = { key: "pump/mode", value: "stop", seen: `${state.uptimeMs}` };
			for (const [at, token] of told.tokens.entries())
				assert.equal((await askPage(boards, board, "POST /control", { ...change, token })).status, [403, 200][at]);
			assert.equal(board.cluster.get("pump/mode"), "stop");
		});

		it("does not post a known alarm again, and sends each kind of post to its sealed URL", async () => {
			const { board, boards, posts, site } = await boot(golden);
			const trial = board.cluster.get("balsa/alerts/trial") ?? assert.fail("the trial has no answer");
			const expect = async (state: string) => {
				const old = told.posts.find((post) => post.state === state)!;
				const find = () => posts.find((post) => post.state === state && post.board === old.board);
				await boards.until(find, 400_000);
				// A post may get new fields, and its message other words.
				assert.deepEqual(find(), { ...find(), ...old, message: String(find()?.message) });
			};
			await site.run(2, ({ cluster }) => cluster.put("balsa/alerts/trial", "problems"));
			await expect("trial");
			await boards.advance(40_000);
			assert.equal(board.cluster.get("balsa/alerts/trial"), trial);
			assert.deepEqual(
				posts.filter(({ code }) => code),
				[],
			);
			await site.run(2, ({ cluster }) => cluster.delete("alarm"));
			await expect("ended");
			await expect("alive");
			await site.run(2, ({ cluster }) => cluster.put("alarm", "41 °C"));
			await expect("begun");
		});

		it("leaves a dead board its claim of 16, within the stored total of 24", async () => {
			const { boards, site } = await boot(golden, [2, 3]);
			const amounts: number[] = [];
			const onAmount = (amount: number) => void amounts.push(amount);
			await site.run(2, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...FUSE, most: 8, onAmount }));
			await boards.until(() => amounts.includes(8));
			amounts.length = 0;
			await site.run(3, ({ cluster, fairShare }) => fairShare(cluster, "fuse", { ...FUSE, onAmount }));
			await boards.advance(10_000);
			assert.deepEqual(amounts.filter(Boolean), []);
		});

		it("counts one failure among the three takes of an item", async () => {
			const { boards, site } = await boot(golden);
			const deliveries: number[] = [];
			await site.run(3, ({ cluster, Queue }) =>
				new Queue(cluster, "jobs").work(
					(item) => Promise.reject(new Error(`on purpose ${deliveries.push(item.deliveries)}`)),
					{ tries: 3, countOutages: false },
				),
			);
			await boards.advance(30_000);
			assert.deepEqual(deliveries, [4, 5]);
		});

		it("knows a lease of values by its odd checkpoint, and counts on from it", async () => {
			const { board, boards } = await boot(golden);
			const left = checkpointOf(board);
			await boards.until(() => checkpointOf(board) < left, 30_000);
			assert.deepEqual([left % 2, checkpointOf(board) % 2, board.cluster.get("cellar")], [1, 1, "12.5"]);
			await boards.until(() => board.cluster.get("cellar") === undefined, 1000 * left);
		});

		it("serves the journal of a board that was built with --flash 4", () => {
			scratch.write("1.flash", golden.bytes("small.flash.gz"));
			return LoneMember.run(scratch.folder, async (lone) => {
				const { keys, revision } = await lone.content();
				assert.deepEqual([revision, keys.length], [1500, 10]);
				for (const [, value, , changed] of keys) assert.equal(Number(`${Buffer.from(value, "hex")}`), changed);
			});
		});
	});
