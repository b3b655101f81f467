/**
 * The HELLO handshake alone: what a node learns from a question and an answer, and how many datagrams one can cause.
 */
import assert from "node:assert/strict";
import { DATAGRAM_BYTES, limitsFingerprint, PROFILE_M } from "../../../core/limits.ts";
import {
	HELLO,
	HELLO_ADDRESS_BYTES,
	HELLO_ANSWERS,
	HELLO_ASKS,
	HELLO_BOOT,
	HELLO_COLUMNS,
	HELLO_LAST_INDEX,
	HELLO_NONCE,
	HELLO_PURPOSE,
	Message,
	QUIET_RESPONSE,
} from "../../../core/raft/data/messages.ts";
import { firstFingerprint } from "../../../core/replica/format.ts";
import { Codec } from "../../../core/wire/codec.ts";
import { BODY_OFFSET, Frame, HELLO_FLAG, TAG_BYTES } from "../../../core/wire/frame.ts";
import { CALM } from "../../../sim/options/links.ts";
import type { SimulatedNetwork } from "../../../sim/world/network.ts";
import { BASE_ADDRESS, CLUSTER_HIGH, CLUSTER_LOW, PORT, type SimulatedNode, World } from "../../../sim/world/world.ts";

/** An address that no board has. */
const ELSEWHERE = BASE_ADDRESS + 200;
const codec = new Codec();
/** Fingerprint of the limits with which the nodes of `HelloWorld` were formatted. */
let first = 0;
/** By member: the name of its boot. */
const boots = new Map<number, number>();

interface Sent {
	readonly to: number;
	readonly from: number;
	readonly fields: readonly number[];
	readonly addresses: readonly number[];
}

/** @returns a HELLO as it was sent; undefined for any other datagram */
function helloIn(from: number, to: number, bytes: Uint8Array): Sent | undefined {
	const buffer = new Uint8Array(DATAGRAM_BYTES);
	buffer.set(bytes);
	const message = new Message(buffer);
	if (codec.decodeMember(message, bytes.length - TAG_BYTES) !== HELLO) return undefined;
	const { length, offset } = message;
	const fields = [...message.fields.subarray(0, HELLO_COLUMNS)];
	return { from, to, fields, addresses: [...bytes.subarray(offset, offset + length)] };
}

/**
 * @returns a datagram with one member as sender and another as receiver, sent from an address that belongs to neither
 */
function datagram(kind: number, from: number, to: number, row: readonly number[], bytes: readonly number[] = []) {
	const fields = new DataView(new ArrayBuffer(8 * HELLO_COLUMNS));
	for (const [column, integer] of [kind, ...row].entries()) fields.setFloat64(8 * column, integer, true);
	const buffer = new Uint8Array(DATAGRAM_BYTES);
	const at = codec.encode(buffer, kind, fields, 0, bytes.length);
	buffer.set(bytes, at);
	const frame = new Frame(CLUSTER_HIGH, CLUSTER_LOW, from, 1, PROFILE_M.members);
	frame.setShared(limitsFingerprint(PROFILE_M), first);
	frame.beginTo(buffer, to, 1);
	if (kind === HELLO) buffer[0] += HELLO_FLAG;
	return buffer.slice(0, frame.seal(buffer, at + bytes.length, kind === HELLO ? frame.seed : frame.memberSeed));
}

function hello(from: number, to: number, purpose: number, nonce: number, bytes: readonly number[] = []): Uint8Array {
	return datagram(
		HELLO,
		from,
		to,
		[0, nonce, purpose, boots.get(from) ?? 0, 0, limitsFingerprint(PROFILE_M), first, 0, 0, 0],
		bytes,
	);
}

/** Three nodes, one of them the leader, and an outside address that belongs to no member. */
class HelloWorld extends World {
	readonly sent: Sent[] = [];
	readonly stranger: SimulatedNetwork;
	leading: SimulatedNode;
	followers: SimulatedNode[];

	constructor(seed = 1) {
		super({ seed, nodes: 3, limits: PROFILE_M, flashBytes: 512 * 1024, network: CALM });
		first = firstFingerprint(this.configuration());
		for (const node of this.nodes) this.boot(node);
		assert.ok(this.runUntil(() => this.isFollowed(), 24_000));
		this.leading = this.leader() ?? this.nodes[0];
		this.followers = this.nodes.filter((node) => node !== this.leading);
		this.stranger = this.addStranger(ELSEWHERE, PORT, () => {});
		for (const { id, replica } of this.nodes) boots.set(id, replica?.member?.hello.boots.name ?? 0);
		for (const { id, network } of this.nodes) {
			const { send } = network;
			network.send = (address, port, buffer, length) => {
				const found = helloIn(id, address, buffer.slice(0, length));
				if (found !== undefined) this.sent.push(found);
				send.call(network, address, port, buffer, length);
			};
		}
	}

	private isFollowed(): boolean {
		const leader = this.leader();
		return leader !== undefined && this.nodes.every((node) => node.replica?.member?.raft.leader !== -1);
	}

	wait(milliseconds: number): void {
		this.run(this.nowMs + milliseconds);
	}

	/** Sends a datagram to a node from the outside address. */
	throwAt(node: SimulatedNode, bytes: Uint8Array): void {
		this.stranger.send(node.address, PORT, bytes, bytes.length);
	}

	/** @returns the address to which one node sends datagrams for another */
	known(node: SimulatedNode, other: SimulatedNode): number {
		const member = node.replica?.member;
		assert.ok(member);
		return member.addresses.addresses[member.raft.slots.find(other.id, 1)];
	}

	/** @returns the questions that a node has sent to an address */
	questions(node: SimulatedNode, to: number): Sent[] {
		const isOne = (each: Sent) => each.from === node.id && each.to === to && each.fields[HELLO_PURPOSE] === HELLO_ASKS;
		return this.sent.filter(isOne);
	}

	/** @returns the HELLOs that reached the outside address */
	heard(): Sent[] {
		const found: Sent[] = [];
		const buffer = new Uint8Array(DATAGRAM_BYTES);
		for (let length = this.stranger.receive(buffer); length > 0; length = this.stranger.receive(buffer)) {
			const one = helloIn(buffer[4], ELSEWHERE, buffer.slice(0, length));
			if (one !== undefined) found.push(one);
		}
		return found;
	}
}

describe("HELLO", () => {
	it("a datagram from another address makes the node ask there, but does not change the known address", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		world.throwAt(one, datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]));
		world.wait(20);
		assert.equal(world.questions(one, ELSEWHERE).length, 1);
		assert.equal(world.known(one, other), other.address);
	});

	it("an answer with the right nonce changes the known address; later the member's own answer changes it back", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		world.throwAt(one, datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]));
		world.wait(20);
		const [{ fields }] = world.heard();
		world.throwAt(one, hello(other.id, one.id, HELLO_ANSWERS, fields[HELLO_NONCE]));
		world.wait(20);
		assert.equal(world.known(one, other), ELSEWHERE);
		// The replayed answer matches no open question.
		world.wait(200);
		world.router.move(other, other.home + 50);
		other.network.send(one.address, PORT, datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]), 18);
		world.wait(300);
		assert.equal(world.known(one, other), other.address);
		world.throwAt(one, hello(other.id, one.id, HELLO_ANSWERS, fields[HELLO_NONCE]));
		world.wait(20);
		assert.equal(world.known(one, other), other.address);
	});

	it("an answer with another nonce has no effect", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		world.throwAt(one, datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]));
		world.wait(20);
		const [{ fields }] = world.heard();
		world.throwAt(one, hello(other.id, one.id, HELLO_ANSWERS, (fields[HELLO_NONCE] + 1) % 0x100000000));
		world.wait(20);
		assert.equal(world.known(one, other), other.address);
	});

	it("an answer from another address than the asked one has no effect", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		const outside = world.addStranger(ELSEWHERE + 1, PORT, () => {});
		world.throwAt(one, datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]));
		world.wait(20);
		const [{ fields }] = world.heard();
		const answer = hello(other.id, one.id, HELLO_ANSWERS, fields[HELLO_NONCE]);
		outside.send(one.address, PORT, answer, answer.length);
		world.wait(20);
		assert.equal(world.known(one, other), other.address);
	});

	it("an answer holds the boot epoch, the durable last index, and the known addresses of the other members", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		world.throwAt(one, hello(other.id, one.id, HELLO_ASKS, 77));
		world.wait(20);
		const answer = world.heard().find(({ fields }) => fields[HELLO_PURPOSE] === HELLO_ANSWERS);
		assert.ok(answer);
		const journal = one.replica?.member?.journal;
		assert.equal(answer.fields[HELLO_NONCE], 77);
		assert.equal(Math.floor(answer.fields[HELLO_BOOT] / 65536), journal?.bootEpoch);
		assert.equal(answer.fields[HELLO_LAST_INDEX], journal?.lastIndex);
		// The list holds neither the asking nor the answering node.
		assert.equal(answer.addresses.length, HELLO_ADDRESS_BYTES);
		assert.deepEqual(answer.addresses, [world.leading.id, 0, 1, 10, 77, 0, world.leading.id, PORT >> 8, PORT & 255]);
	});

	it("a node also answers a question for another member", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		world.throwAt(one, hello(other.id, world.leading.id, HELLO_ASKS, 78));
		world.wait(20);
		const answers = world.heard().filter(({ fields }) => fields[HELLO_PURPOSE] === HELLO_ANSWERS);
		assert.deepEqual(
			answers.map(({ from, fields }) => [from, fields[HELLO_NONCE]]),
			[[one.id, 78]],
		);
	});

	it("a node also answers a question for another incarnation of itself, even from a node that is in no configuration", () => {
		const world = new HelloWorld();
		const [one] = world.followers;
		const question = hello(9, 200, HELLO_ASKS, 79);
		world.throwAt(one, question);
		world.wait(20);
		const answers = world.heard().filter(({ fields }) => fields[HELLO_PURPOSE] === HELLO_ANSWERS);
		assert.deepEqual(
			answers.map(({ from, fields }) => [from, fields[HELLO_NONCE]]),
			[[one.id, 79]],
		);
	});

	it("a node asks at the address that an answer gives for another member", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		world.throwAt(one, datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]));
		world.wait(20);
		const [{ fields }] = world.heard();
		const there = [world.leading.id, 0, 1, 10, 77, 0, 99, PORT >> 8, PORT & 255];
		world.throwAt(one, hello(other.id, one.id, HELLO_ANSWERS, fields[HELLO_NONCE], there));
		world.wait(20);
		assert.equal(world.questions(one, BASE_ADDRESS + 99).length, 1);
		assert.equal(world.known(one, world.leading), world.leading.address);
	});

	it("a node that gets its own datagram back drops the receiver's learned address, and asks at its own old address", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		// `one` has learned the address of `other`. Now the router assigns that address to `one` itself.
		world.throwAt(one, datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]));
		world.wait(20);
		const [{ fields }] = world.heard();
		world.throwAt(one, hello(other.id, one.id, HELLO_ANSWERS, fields[HELLO_NONCE]));
		world.wait(20);
		assert.equal(world.known(one, other), ELSEWHERE);
		// At its start the node already asked there.
		world.wait(2000);
		const before = world.questions(one, one.home).length;
		world.throwAt(one, datagram(QUIET_RESPONSE, one.id, other.id, [0, 0]));
		world.wait(20);
		assert.equal(world.known(one, other), other.home);
		assert.equal(world.questions(one, one.home).length, before + 1);
	});

	it("a datagram for another receiver with an invalid tag causes no question", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		const damaged = datagram(QUIET_RESPONSE, other.id, world.leading.id, [0, 0]);
		damaged[BODY_OFFSET + 2] ^= 1;
		world.throwAt(one, damaged);
		world.wait(20);
		assert.equal(world.questions(one, ELSEWHERE).length, 0);
		world.throwAt(one, datagram(QUIET_RESPONSE, other.id, world.leading.id, [0, 0]));
		world.wait(20);
		assert.equal(world.questions(one, ELSEWHERE).length, 1);
	});

	it("any number of datagrams from other addresses causes only a few answers and questions", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		const recorded = datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]);
		const overheard = datagram(QUIET_RESPONSE, other.id, world.leading.id, [0, 0]);
		const question = hello(other.id, one.id, HELLO_ASKS, 79);
		// 20 datagrams in each turn for a second.
		for (let turn = 0; turn < 100; turn++) {
			for (let i = 0; i < 10; i++) world.throwAt(one, i % 2 === 0 ? recorded : overheard);
			for (let i = 0; i < 30; i++) world.throwAt(one, question);
			world.wait(10);
		}
		assert.ok(
			world.questions(one, ELSEWHERE).length <= 2,
			"a node asks one address at most once in the shortest election timeout",
		);
		const answers = world.sent.filter(({ fields, from }) => from === one.id && fields[HELLO_PURPOSE] === HELLO_ANSWERS);
		assert.ok(answers.length <= 100 * 2 * 16, `${answers.length} answers to 3,000 questions`);
	});

	it("datagrams from many addresses cause one question per heartbeat for each member", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		const recorded = datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]);
		const ends = Array.from({ length: 100 }, (_, i) => world.addStranger(ELSEWHERE + 10 + i, PORT, () => {}));
		for (let turn = 0; turn < 100; turn++) {
			for (const end of ends.slice(0, 40)) end.send(one.address, PORT, recorded, recorded.length);
			world.wait(10);
		}
		const asked = world.sent.filter(({ fields, from }) => from === one.id && fields[HELLO_PURPOSE] === HELLO_ASKS);
		assert.ok(asked.length <= 8, `${asked.length} questions in a second`);
	});

	it("replayed datagrams from three addresses do not hide a member's current address", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		const recorded = datagram(QUIET_RESPONSE, other.id, one.id, [0, 0]);
		const ends = [1, 2, 3].map((i) => world.addStranger(ELSEWHERE + i, PORT, () => {}));
		world.router.move(other, other.home + 50);
		for (let turn = 0; turn < 300 && world.known(one, other) !== other.address; turn++) {
			for (const end of ends) for (let i = 0; i < 5; i++) end.send(one.address, PORT, recorded, recorded.length);
			if (turn % 15 === 0) other.network.send(one.address, PORT, recorded, recorded.length);
			world.wait(10);
		}
		assert.equal(world.known(one, other), other.address);
	});

	it("a node that was never formatted does not answer", () => {
		const world = new HelloWorld();
		const [one, other] = world.followers;
		world.crash(one);
		one.flash.wipe();
		world.boot(one);
		world.wait(200);
		world.throwAt(one, hello(other.id, one.id, HELLO_ASKS, 80));
		world.wait(20);
		assert.equal(world.heard().length, 0);
	});

	it("a question from a node in no configuration is answered, and has no other effect", () => {
		const world = new HelloWorld();
		const [one] = world.followers;
		world.throwAt(one, hello(9, one.id, HELLO_ASKS, 81));
		world.wait(20);
		const answers = world.heard().filter(({ fields }) => fields[HELLO_PURPOSE] === HELLO_ANSWERS);
		assert.deepEqual(
			answers.map(({ fields }) => fields[HELLO_NONCE]),
			[81],
		);
		assert.equal(one.replica?.member?.addresses.moves, 0);
	});
});
