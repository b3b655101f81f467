/** A whole node takes the orders of an update from a client. test/boards/update has real slots. */
import assert from "node:assert/strict";
import { Client } from "../../../core/client/client.ts";
import { BOARD_CLIENT_LIMITS } from "../../../core/client/limits.ts";
import { update } from "../../../core/client/node-calls.ts";
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { DATAGRAM_BYTES, PROFILE_S } from "../../../core/limits.ts";
import { type Firmware, PHASE_CONFIRMED, PHASE_ON_TRIAL, PHASE_RESTARTING } from "../../../core/ports.ts";
import { BAD_REQUEST, CONFLICT, DONE, NO_SPACE } from "../../../core/reasons.ts";
import { Replica } from "../../../core/replica/replica.ts";
import { ClientSeal } from "../../../core/secure/client-seal.ts";
import { clientKey } from "../../../core/secure/keys.ts";
import {
	UPDATE_BEGIN,
	UPDATE_CONFIRM,
	UPDATE_INSTALL,
	UPDATE_REJECT,
	UPDATE_REVERT,
	UPDATE_WRITE,
} from "../../../core/wire/client-messages.ts";
import { NODE_CIPHER } from "../../../platform/node/drivers/cipher.ts";
import { NodeEntropy } from "../../../platform/node/drivers/entropy.ts";
import { formattedImage, ImageFlash } from "../../../platform/node/member/image.ts";
import { encode } from "../cbor-x.ts";

const IDENTITY = { clusterHigh: 1, clusterLow: 2, id: 1, incarnation: 1 };
const SECRET = { id: 1, bytes: new Uint8Array(32).fill(7) };
const [RUNNING, NEXT, OTHER] = [0xf0000001, 0xf0000002, 3];
const SLOT_BYTES = 8;

/** Slots that take only the image "good". */
class TextSlots implements Firmware {
	phase = PHASE_CONFIRMED;
	incoming = [0, 0];
	text = "";

	state(which: number): number {
		return [RUNNING, this.phase, SLOT_BYTES, ...this.incoming, this.text.length][which];
	}

	begin(image: number, imageBytes: number): boolean {
		this.incoming = [image, imageBytes];
		this.text = "";
		return true;
	}

	append(source: Uint8Array, offset: number, length: number): boolean {
		this.text += Buffer.from(source.subarray(offset, offset + length)).toString();
		return true;
	}

	install(): boolean {
		const isGood = this.text === "good";
		this.begin(0, 0);
		return isGood;
	}

	confirm(): boolean {
		this.phase = PHASE_CONFIRMED;
		return true;
	}

	revert(): boolean {
		return this.incoming[1] === 0;
	}

	restart(): void {
		this.phase = PHASE_RESTARTING;
	}
}

/** @returns a function that gives a new node an order, and returns the reason of its answer */
function nodeWith(firmware: Firmware, hasKey = true) {
	const configuration = new Configuration(PROFILE_S.members);
	configuration.add(1, 1, ROLE_VOTER, 1, 1);
	const client = new Client(BOARD_CLIENT_LIMITS, IDENTITY.clusterHigh, IDENTITY.clusterLow, 4, 5, 6);
	client.members.set(1, 1, 1);
	const entropy = new NodeEntropy();
	const seal = new ClientSeal(NODE_CIPHER, entropy, {
		id: 1,
		user: 0,
		bytes: clientKey(NODE_CIPHER, IDENTITY, SECRET),
	});
	const network = {
		sourceAddress: 2,
		sourcePort: 2,
		receive(buffer: Uint8Array): number {
			if (!client.nextDatagram()) return 0;
			buffer.set(client.datagram);
			return hasKey ? seal.seal(buffer, client.datagram, client.datagramLength) : client.datagramLength;
		},
		send(_address: number, _port: number, buffer: Uint8Array, length: number): void {
			const bytes = buffer.slice(0, DATAGRAM_BYTES);
			const opened = hasKey ? seal.open(bytes, length) : length;
			if (opened > 0) client.receive(bytes, opened);
		},
	};
	const flash = new ImageFlash(
		formattedImage(IDENTITY, configuration, PROFILE_S, undefined, 0, hasKey ? [SECRET] : []),
	);
	const idle = { clock: { milliseconds: () => 0 }, trace: { event: () => {} }, gauges: { gauge: () => 0 } };
	const replica = new Replica({ ...idle, network, flash, entropy, cipher: NODE_CIPHER, firmware }, PROFILE_S);
	return (step: number, image: number, number = 0, chunk = ""): number => {
		update(client, 1, 1, step, Buffer.concat([encode(image), encode(number)]), Buffer.from(chunk));
		for (;;) {
			replica.turn();
			const answer = client.nextAnswer();
			if (answer !== null) return answer.reason;
			client.tick(client.nextDeadlineMs());
		}
	};
}

describe("an update of a node's firmware", () => {
	let slots: TextSlots;
	let order: ReturnType<typeof nodeWith>;
	beforeEach(() => {
		slots = new TextSlots();
		order = nodeWith(slots);
	});

	it("is refused in a cluster without a key", () => {
		assert.equal(nodeWith(slots, false)(UPDATE_BEGIN, NEXT, 4), BAD_REQUEST);
		assert.deepEqual(slots, new TextSlots());
	});

	it("takes each chunk once and in order, whatever comes twice or early", () => {
		for (const [at, chunk] of [
			[2, "od"],
			[0, "go"],
			[0, "go"],
			[2, "od"],
		] as const) {
			assert.equal(order(UPDATE_BEGIN, NEXT, 4), DONE);
			assert.equal(order(UPDATE_INSTALL, NEXT), CONFLICT);
			assert.equal(order(UPDATE_WRITE, NEXT, at, chunk), DONE);
		}
		assert.equal(order(UPDATE_INSTALL, NEXT), DONE);
		assert.equal(slots.phase, PHASE_RESTARTING);
	});

	it("does not mix two images", () => {
		order(UPDATE_BEGIN, NEXT, 4);
		assert.equal(order(UPDATE_WRITE, OTHER, 0, "evil"), CONFLICT);
		order(UPDATE_WRITE, NEXT, 0, "good");
		assert.equal(order(UPDATE_INSTALL, OTHER), CONFLICT);
	});

	it("refuses what does not fit", () => {
		assert.equal(order(UPDATE_BEGIN, NEXT, SLOT_BYTES + 1), NO_SPACE);
		for (const [image, bytes] of [
			[NEXT, 0],
			[-1, 4],
			[2 ** 32, 4],
		])
			assert.equal(order(UPDATE_BEGIN, image, bytes), BAD_REQUEST);
		assert.equal(order(UPDATE_INSTALL, 0), CONFLICT);
		assert.equal(order(99, NEXT), BAD_REQUEST);
		order(UPDATE_BEGIN, NEXT, 4);
		assert.equal(order(UPDATE_WRITE, NEXT, 0, "goods"), BAD_REQUEST);
	});

	it("does not restart for an image that fails its check", () => {
		order(UPDATE_BEGIN, NEXT, 4);
		order(UPDATE_WRITE, NEXT, 0, "goof");
		assert.equal(order(UPDATE_INSTALL, NEXT), BAD_REQUEST);
		assert.equal(slots.phase, PHASE_CONFIRMED);
	});

	it("keeps the other slot during a trial and before a restart", () => {
		for (slots.phase of [PHASE_ON_TRIAL, PHASE_RESTARTING]) assert.equal(order(UPDATE_BEGIN, NEXT, 4), CONFLICT);
	});

	it("confirms only the image that runs, and then no longer rejects it", () => {
		slots.phase = PHASE_ON_TRIAL;
		assert.equal(order(UPDATE_CONFIRM, OTHER), CONFLICT);
		const reasons = [UPDATE_CONFIRM, UPDATE_CONFIRM, UPDATE_REJECT].map((step) => order(step, RUNNING));
		assert.deepEqual([...reasons, slots.phase], [DONE, DONE, CONFLICT, PHASE_CONFIRMED]);
	});

	it("reverts only the confirmed image that runs, and only once", () => {
		slots.phase = PHASE_ON_TRIAL;
		assert.equal(order(UPDATE_REVERT, RUNNING), CONFLICT);
		slots.phase = PHASE_CONFIRMED;
		const reasons = [OTHER, RUNNING, RUNNING].map((image) => order(UPDATE_REVERT, image));
		assert.deepEqual([...reasons, slots.phase], [CONFLICT, DONE, CONFLICT, PHASE_RESTARTING]);
	});

	it("does not restart if the image before is gone", () => {
		order(UPDATE_BEGIN, NEXT, 4);
		assert.deepEqual([order(UPDATE_REVERT, RUNNING), slots.phase], [NO_SPACE, PHASE_CONFIRMED]);
	});

	it("does not confirm a rejected image", () => {
		slots.phase = PHASE_ON_TRIAL;
		const reasons = [UPDATE_REJECT, UPDATE_CONFIRM].map((step) => order(step, RUNNING));
		assert.deepEqual([...reasons, slots.phase], [DONE, CONFLICT, PHASE_RESTARTING]);
	});
});
