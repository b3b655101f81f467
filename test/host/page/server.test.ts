import assert from "node:assert/strict";
import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { nameAt } from "../../../host/page/server/board-links.ts";
import { ViewServer } from "../../../host/page/server/server.ts";
import type { StreamEvent } from "../../../sim/stream/stream.ts";

describe("the server of the page", () => {
	it("does not let a flood of events push the feed out of a late viewer's stream", async () => {
		const server = await ViewServer.open();
		const words = ["boots", "leads"].map(
			(text): StreamEvent => ({ type: "words", ms: 0, node: 1, text, isFault: false }),
		);
		let text = "";
		try {
			server.publish(words);
			server.publish(Array.from({ length: 20_000 }, (_, ms) => ({ type: "latency", ms, value: 1 })));
			for await (const piece of (await fetch(`${server.url}events?token=${server.token}`)).body ?? []) {
				text += Buffer.from(piece);
				if (text.endsWith("\n\n")) break;
			}
		} finally {
			server.close();
		}
		const events = JSON.parse(text.slice("data: ".length));
		assert.deepEqual(events.slice(0, 2), words);
		assert.ok(events.length < 11_000);
	});
});

describe("the search for a board's page", () => {
	it("gives up on an answer that is too long for a board", async () => {
		const server = createServer((_, response) => response.end(JSON.stringify({ name: "x".repeat(10 << 20) })));
		await once(server.listen(0, "127.0.0.1"), "listening");
		const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
		try {
			await assert.rejects(nameAt(address, "", new AbortController().signal, assert.fail), /too long/);
		} finally {
			server.close().closeAllConnections();
		}
	});
});
