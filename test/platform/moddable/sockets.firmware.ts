/** datagram.c and multicast.c between the threads of radio, lwIP and script (drivers.test.ts). */

import { compare } from "../../../core/bytes.ts";
import { DROP_TAG } from "../../../core/wire/drops.ts";
import { CLIENT_ID, Frame } from "../../../core/wire/frame.ts";
import { bytesOf } from "../../../firmware/board/text.ts";
import {
	datagramsDropped,
	multicastAddress,
	multicastJoin,
	multicastPort,
	multicastReceive,
	multicastSend,
} from "../../../platform/moddable/natives";
import { DeviceNetwork } from "../../../platform/moddable/network.ts";
import { print } from "../../../platform/qemu/board";
import { equal } from "../../core/bytes-cases.ts";
import {
	awaitRadio,
	blocks,
	denyMemory,
	isRadioBusy,
	lastSent,
	occupyQueue,
	serveQueue,
	setLink,
	startRadio,
	startStack,
} from "./model/model";

const OWN = 0xc0a8010b;
const PEER = 0xc0a80102;
const GROUP = 0xe00000fb;
const PORT = 7000;
const [NO_ROOM, WRONG_SIZE, NOT_SENT] = [0, 1, 2];
const FLOOD = 5000;

const pattern = (length: number) => new Uint8Array(length).map((_, at) => at * 7);

/** Reads when it is woken, and checks the source, order and bytes of each datagram. */
class Script {
	readonly network = new DeviceNetwork(PORT, () => this.read());
	taken = 0;
	private expected: Uint8Array = pattern(0);
	private lastPort = 0;
	private readonly inbox = new Uint8Array(1500);

	read(): void {
		const { expected, inbox, network } = this;
		for (let length = network.receive(inbox); length > 0; length = network.receive(inbox)) {
			equal(compare(inbox, 0, length, expected, 0, expected.length), 0, "the bytes");
			equal(network.sourceAddress === PEER && network.sourcePort > this.lastPort, true, "source and order");
			this.lastPort = network.sourcePort;
			this.taken++;
		}
	}

	/** @param meanwhile runs again and again while datagrams arrive @returns how many found no room */
	expect(payload: Uint8Array, count: number, meanwhile?: () => void): number {
		const dropped = datagramsDropped(NO_ROOM);
		this.expected = payload;
		this.taken = this.lastPort = 0;
		startRadio(OWN, PORT, payload, count);
		while (meanwhile !== undefined && isRadioBusy()) meanwhile();
		awaitRadio();
		return datagramsDropped(NO_ROOM) - dropped;
	}
}

function sent(): string {
	const packet = new DataView(lastSent());
	return [packet.getUint32(16), packet.getUint16(20), packet.getUint16(22), new Uint8Array(packet.buffer, 28)].join();
}

function sends({ network }: Script): void {
	network.send(PEER, 9, pattern(1500), 1472);
	equal(sent(), [PEER, PORT, 9, pattern(1472)].join(), "what was sent");
	setLink(false);
	network.send(PEER, 9, pattern(1), 1);
	setLink(true);
	equal(datagramsDropped(NOT_SENT), 0, "before the board has joined");
	denyMemory(true);
	network.send(PEER, 9, pattern(1), 1);
	denyMemory(false);
	equal(datagramsDropped(NOT_SENT), 1, "not sent without memory");
}

function waitsForSlowScript(script: Script): void {
	equal([script.expect(pattern(1472), 100), serveQueue(), script.taken].join(), "89,1,11", "a full ring, one message");
	equal([script.expect(new Uint8Array(1472), 100), serveQueue()].join(), "92,1", "clients leave room for members");
	for (const length of [0, 1473]) script.expect(pattern(length), 1);
	equal([datagramsDropped(WRONG_SIZE), serveQueue()].join(), "2,0", "wrong sizes");
	occupyQueue(10);
	equal([script.expect(pattern(9), 5), serveQueue()].join(), "0,0", "a full message queue");
	script.read();
	equal(script.taken, 5, "the timer's turn finds the datagrams");
	occupyQueue(0);
}

function survivesFlood(script: Script): void {
	const { network } = script;
	const [client, node] = [new Frame(1, 2, CLIENT_ID, 0, 1), new Frame(1, 2, 1, 1, 1)];
	const frame = pattern(333);
	client.beginTo(frame, 1, 1);
	client.seal(frame, frame.length - 4);
	const hear = () => network.hear(node.incoming, node.seed, node.memberSeed);
	hear();
	const dropped = script.expect(frame, FLOOD, () => {
		serveQueue();
		hear();
		network.send(PEER, 9, frame, frame.length);
	});
	serveQueue();
	equal(script.taken + dropped, FLOOD, "each datagram is read or counted, and no wake-up is lost");
	frame[200] ^= 1;
	script.expect(frame, 400);
	equal([network.refused(DROP_TAG), serveQueue()].join(), "400,0", "wrong tags do not wake the script");
}

function hearsGroup(): void {
	const heard = (text: string, count: number) => {
		let taken = 0;
		startRadio(GROUP, 5353, bytesOf(text), count);
		awaitRadio();
		for (let datagram = multicastReceive(); datagram !== undefined; datagram = multicastReceive())
			equal(
				[multicastAddress(), multicastPort(), new Uint8Array(datagram)].join(),
				[PEER, ++taken, bytesOf(text)].join(),
				"a multicast",
			);
		return taken;
	};
	equal([heard("_balsa", 9), heard("_printer", 9)].join(), "9,0", "only our names");
	equal([heard("balsa".padStart(512), 9), heard("balsa".padStart(513), 9)].join(), "3,0", "the bounds");
	multicastSend(GROUP, 5353, pattern(3), 3);
	equal(sent(), [GROUP, 5353, 5353, pattern(3)].join(), "what was multicast");
	startRadio(GROUP, 5353, bytesOf("balsa"), 500);
	while (isRadioBusy()) multicastReceive();
	awaitRadio();
}

export default function main(): void {
	startStack();
	const script = new Script();
	for (let join = 0; join < 300; join++) equal(multicastJoin(), true, "a join");
	const before = blocks();
	for (const check of [sends, waitsForSlowScript, survivesFlood, hearsGroup]) check(script);
	equal(blocks(), before, "lwIP has all its buffers back");
	print("done");
}
