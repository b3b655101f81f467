/** The TCP port of a simulated chip, as platform/moddable/page/page-port.c. Its clients are objects of the test. */
import { gzipSync } from "node:zlib";
import { LINE_BYTES } from "../../../application/page/http.ts";
import { CONNECTIONS, ENDED, FREE, TAKEN } from "../../../application/page/server.ts";
import type * as Page from "../../../platform/moddable/page/natives";
import { boardPage } from "../../build/site-files.ts";

/** What the driver takes in one call at most. */
const WRITE_BYTES_MAX = 2 * 1436;

export class PageClient {
	/** What the board has kept of the request. */
	line = Buffer.alloc(0);
	reply = Buffer.alloc(0);
	/** "whole" when the board has ended its reply, and "gone" when either side has closed the connection. */
	phase: "open" | "whole" | "gone" = "open";
	/** A client that acknowledges nothing gets only the start of a reply. */
	isStalled = false;

	send(data: string | Uint8Array): this {
		this.line = Buffer.concat([this.line, Buffer.from(data)]).subarray(0, LINE_BYTES);
		return this;
	}
}

export class PagePort {
	#isOpen = false;
	#file: Buffer | undefined;
	readonly #slots = new Array<PageClient | undefined>(CONNECTIONS).fill(undefined);

	get isOpen(): boolean {
		return this.#isOpen;
	}

	/** @returns undefined if the port is closed, or all slots are in use */
	connect(): PageClient | undefined {
		const slot = this.#slots.indexOf(undefined);
		return this.#isOpen && slot >= 0 ? (this.#slots[slot] = new PageClient()) : undefined;
	}

	natives() {
		const slots = this.#slots;
		const pageFree = (slot: number) => {
			if (slots[slot]) slots[slot].phase = "gone";
			slots[slot] = undefined;
		};
		return {
			pageListen: (isOn) => {
				for (const slot of slots.keys()) pageFree(slot);
				return (this.#isOpen = isOn);
			},
			pageRead: (slot, target) =>
				!slots[slot] ? FREE : slots[slot].phase === "gone" ? ENDED : slots[slot].line.copy(target),
			pageWrite: (slot, text, offset) => {
				const client = slots[slot] as PageClient;
				const bytes = text === null ? (this.#file ??= gzipSync(boardPage())) : Buffer.from(text);
				const taken = bytes.subarray(offset, offset + WRITE_BYTES_MAX - (client.isStalled ? client.reply.length : 0));
				client.reply = Buffer.concat([client.reply, taken]);
				return offset + taken.length === bytes.length ? TAKEN : offset + taken.length;
			},
			pageEnd: (slot) => {
				if (slots[slot]?.phase === "open") slots[slot].phase = "whole";
			},
			pageFree,
		} satisfies typeof Page;
	}
}
