import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { OUTSIDE } from "../../../../host/emulator/switch/addresses.ts";
import { arpRequestTarget, udpFrame } from "../../../../host/emulator/switch/frames.ts";
import { Switch } from "../../../../host/emulator/switch/switch.ts";
import { FakeBoard, HostProcess } from "./fake-board.ts";

function arpRequest(from: number, target: number): Buffer {
	const mac = `5254000000${from.toString(16).padStart(2, "0")}`;
	const address = (last: number) => `0a4d00${last.toString(16).padStart(2, "0")}`;
	const fields = ["ffffffffffff", mac, "0806", "0001080006040001", mac, address(from), "000000000000", address(target)];
	return Buffer.from(fields.join(""), "hex");
}

const EVERYBODY = 0xff;

/** A frame of a board's radio, as platform/qemu/device/station.c makes it. */
function radioFrame(from: number, channel: number, to = EVERYBODY, text = ""): Buffer {
	const mac = (id: number) => (id === EVERYBODY ? Array(6).fill(0xff) : [0x52, 0x54, 0, 0, 0, id]);
	return Buffer.from([...mac(to), ...mac(from), 0x88, 0xb5, 0, channel, 0, text.length, ...Buffer.from(text)]);
}

/** @returns the outcome in the switch's next report to this board, and the router's channel */
async function report(board: FakeBoard): Promise<[string, number]> {
	const frame = await board.frames.next();
	assert.equal(frame.readUInt16BE(16), 0, "a report has no payload");
	return [["none", "acknowledged", "lost"][frame[14]], frame[15]];
}

describe("switch: boards and processes of the host", () => {
	let folder: string;
	let ethernet: Switch;
	let boards: FakeBoard[];
	let processes: HostProcess[];

	async function open(members = [1, 2, 3], outsideMax = 4): Promise<void> {
		ethernet = await Switch.open({ members, folder, seed: 1, outsideMax });
		for (const id of members) boards[id] = await FakeBoard.connect(id, ethernet.boardPath(id));
		// The server accepts a connection in a later turn of the event loop.
		while (members.some((id) => !ethernet.isPresent(id))) await new Promise(setImmediate);
	}

	async function host(): Promise<HostProcess> {
		const process = await HostProcess.open();
		processes.push(process);
		return process;
	}

	beforeEach(() => {
		folder = mkdtempSync(join(tmpdir(), "bs-"));
		boards = [];
		processes = [];
	});
	afterEach(() => {
		for (const board of boards) board?.socket.destroy();
		for (const process of processes) process.close();
		ethernet?.close();
		rmSync(folder, { recursive: true, force: true });
	});

	async function tune(...channels: number[]): Promise<void> {
		for (const [at, channel] of channels.entries()) {
			boards[at + 1].send(radioFrame(at + 1, channel));
			assert.deepEqual(await report(boards[at + 1]), ["none", 6]);
		}
	}

	it("carries ESP-NOW only to boards on the sender's channel, and acknowledges what arrives", async () => {
		await open([1, 2, 3, 4]);
		await tune(6, 6, 11, 0);
		const send = async (to: number, channel = 6) => {
			boards[1].send(radioFrame(1, channel, to, "hello"));
			return (await report(boards[1]))[0];
		};
		assert.deepEqual([await send(3), await send(4), await send(4, 0), await send(9)], Array(4).fill("lost"));
		// The addresses of the router mean nothing to a radio.
		ethernet.swapAddresses(1, 2);
		for (const to of [2, EVERYBODY]) {
			assert.equal(await send(to), "acknowledged");
			assert.deepEqual(await boards[2].frames.next(), radioFrame(1, 6, to, "hello"));
		}
		ethernet.setFaults(1, 2, { cut: true });
		assert.equal(await send(2), "lost");
		await tune(6, 6, 11, 0);
	});

	it("adds a board, and drops the frames that are on their way to a removed one", async () => {
		await open([1, 2]);
		boards[1].say(3, "nobody yet");
		await ethernet.add(3);
		boards[3] = await FakeBoard.connect(3, ethernet.boardPath(3));
		while (!ethernet.isPresent(3)) await new Promise(setImmediate);
		boards[1].say(3, "hello");
		assert.equal(await boards[3].text(), "hello");
		boards[3].say(1, "and back");
		assert.equal(await boards[1].text(), "and back");
		const outside = await host();
		outside.say(ethernet.loopbackPort(3), "from outside");
		assert.equal(await boards[3].text(), "from outside");
		ethernet.setFaults(undefined, 3, { delayMs: 20 });
		boards[1].say(3, "late");
		boards[1].say(2, "marker");
		assert.equal(await boards[2].text(), "marker");
		ethernet.remove(3);
		const before = ethernet.counters.unknown;
		await new Promise((resolve) => setTimeout(resolve, 60));
		assert.deepEqual(boards[3].frames.items, []);
		boards[1].say(3, "gone");
		while (ethernet.counters.unknown === before) await new Promise(setImmediate);
		// The number can be used again.
		await ethernet.add(3);
		assert.equal(ethernet.faults(1, 3).delayMs, 0);
		await assert.rejects(ethernet.add(3), /a new number/);
		await assert.rejects(ethernet.add(100), /a new number/);
	});

	it("forgets the outside process that was unused for longest when there are too many", async () => {
		await open([1], 2);
		const all = [await host(), await host(), await host()];
		const address = async (process: HostProcess) => {
			process.say(ethernet.loopbackPort(1), "x");
			return (await boards[1].datagram()).source;
		};
		assert.equal(await address(all[0]), 100);
		assert.equal(await address(all[1]), 101);
		assert.equal(await address(all[0]), 100);
		assert.equal(await address(all[2]), 101);
		assert.equal(await address(all[0]), 100);
		assert.equal(await address(all[1]), 101);
	});

	it("keeps a limited number of bytes for a board that does not read", async () => {
		await open([1, 2]);
		boards[2].socket.pause();
		const client = await host();
		const payload = Buffer.alloc(1400);
		for (let sent = 0; sent < 4000 && ethernet.boardDrops(2) === 0; sent += 1) {
			client.say(ethernet.loopbackPort(2), payload);
			await new Promise(setImmediate);
		}
		assert.ok(ethernet.boardDrops(2) > 0);
	});

	it("refuses invalid members, and a folder whose name is too long for sockets", async () => {
		await assert.rejects(Switch.open({ members: [1, 1], folder, seed: 1 }), /different numbers from 1 to 99/);
		await assert.rejects(Switch.open({ members: [100], folder, seed: 1 }), /different numbers from 1 to 99/);
		await assert.rejects(Switch.open({ members: [1], folder: join(folder, "x".repeat(100)), seed: 1 }), /too long/);
		await open();
	});

	describe("with three boards", () => {
		beforeEach(() => open());

		it("delivers a frame only to the board that it is for", async () => {
			const frame = udpFrame(1, 7000, 2, 7000, Buffer.from("hello"));
			boards[1].send(frame);
			assert.deepEqual(await boards[2].frames.next(), frame);
			boards[2].say(3, "marker");
			assert.equal(await boards[3].text(), "marker");
		});

		it("delivers a broadcast to all other boards", async () => {
			boards[1].send(arpRequest(1, 3));
			assert.equal(arpRequestTarget(await boards[2].frames.next()), 3);
			assert.equal(arpRequestTarget(await boards[3].frames.next()), 3);
			assert.deepEqual(boards[1].frames.items, []);
		});

		it("carries only ESP-NOW while the router is off, and tells the radios", async () => {
			await tune(6, 6);
			ethernet.setRouter(false);
			for (const id of [1, 2]) assert.deepEqual(await report(boards[id]), ["none", 0]);
			boards[1].say(2, "lost");
			boards[1].send(arpRequest(1, 2));
			boards[1].send(radioFrame(1, 6, 2, "spare"));
			assert.deepEqual(await report(boards[1]), ["acknowledged", 0]);
			assert.deepEqual(await boards[2].frames.next(), radioFrame(1, 6, 2, "spare"));
			ethernet.heal();
			for (const id of [1, 2]) assert.deepEqual(await report(boards[id]), ["none", 6]);
			boards[1].say(3, "a board without a radio gets no report");
			assert.match(await boards[3].text(), /no report/);
		});

		it("gives mDNS and ESP-NOW to no process of the host", async () => {
			const [member, client] = [await host(), await host()];
			await tune(6, 6);
			ethernet.attach(3, member.port);
			client.say(ethernet.loopbackPort(1), "hello");
			const { source } = await boards[1].datagram();
			const question = udpFrame(1, 5353, 251, 5353, Buffer.from("_balsa"));
			question.write("01005e0000fb", "hex");
			boards[1].send(question);
			for (const to of [3, source, EVERYBODY]) boards[1].send(radioFrame(1, 6, to, "spare"));
			boards[1].say(3, "marker");
			boards[1].say(source, "marker", client.port);
			assert.deepEqual(await boards[2].frames.next(), question);
			for (const process of [member, client]) assert.equal((await process.inbox.next()).text, "marker");
		});

		it("gives each outside process an address, answers ARP for it, and delivers the replies", async () => {
			const [a, b] = [await host(), await host()];
			a.say(ethernet.loopbackPort(1), "from a");
			const fromA = await boards[1].datagram();
			b.say(ethernet.loopbackPort(1), "from b");
			const fromB = await boards[1].datagram();
			assert.deepEqual([fromA.source, fromA.sourcePort, fromA.destinationPort], [100, a.port, 7000]);
			assert.deepEqual([fromB.source, fromB.sourcePort], [101, b.port]);

			boards[1].send(arpRequest(1, 101));
			const reply = await boards[1].frames.next();
			assert.equal(reply.subarray(0, 42).toString("hex", 28, 32), "0a4d0065");

			boards[1].say(100, "to a", a.port);
			boards[1].say(101, "to b", b.port);
			assert.deepEqual(await a.inbox.next(), { text: "to a", port: ethernet.loopbackPort(1) });
			assert.deepEqual(await b.inbox.next(), { text: "to b", port: ethernet.loopbackPort(1) });
		});

		it("lets a process of the host take a board's place, under that board's address and port", async () => {
			const member = await host();
			ethernet.attach(3, member.port);
			member.say(ethernet.loopbackPort(2), "from the member");
			const datagram = await boards[2].datagram();
			assert.deepEqual(
				[datagram.source, datagram.sourcePort, datagram.payload.toString()],
				[3, 7000, "from the member"],
			);

			// A board writes to the address that it knows, and finds its owner by ARP as before.
			boards[1].send(arpRequest(1, 3));
			assert.equal((await boards[1].frames.next()).subarray(6, 12).toString("hex"), "525400000003");
			boards[1].say(3, "to the member");
			assert.deepEqual(await member.inbox.next(), { text: "to the member", port: ethernet.loopbackPort(1) });
		});

		it("connects two members on the host with each other and with clients", async () => {
			const [second, third, client] = [await host(), await host(), await host()];
			ethernet.attach(2, second.port);
			ethernet.attach(3, third.port);
			second.say(ethernet.loopbackPort(3), "2 to 3");
			assert.deepEqual(await third.inbox.next(), { text: "2 to 3", port: ethernet.loopbackPort(2) });

			client.say(ethernet.loopbackPort(3), "ask");
			const asked = await third.inbox.next();
			assert.equal(asked.text, "ask");
			third.say(asked.port, "answer");
			assert.deepEqual(await client.inbox.next(), { text: "answer", port: ethernet.loopbackPort(3) });
		});

		it("drops what a board sends while a host member has its place", async () => {
			const member = await host();
			ethernet.attach(3, member.port);
			boards[3].say(1, "ghost");
			member.say(ethernet.loopbackPort(1), "member");
			assert.equal(await boards[1].text(), "member");
			await new Promise(setImmediate);
			ethernet.detach(3);
			boards[3].say(1, "back");
			assert.equal(await boards[1].text(), "back");
		});

		it("has separate faults for each direction, between boards, host members and outside processes", async () => {
			const [member, client] = [await host(), await host()];
			ethernet.attach(3, member.port);
			ethernet.setFaults(1, 2, { cut: true });
			ethernet.setFaults(3, 2, { cut: true });
			ethernet.setFaults(OUTSIDE, 2, { cut: true });
			boards[1].say(2, "lost");
			boards[2].say(1, "arrives");
			assert.equal(await boards[1].text(), "arrives");
			member.say(ethernet.loopbackPort(2), "lost");
			client.say(ethernet.loopbackPort(2), "lost");
			client.say(ethernet.loopbackPort(1), "arrives too");
			assert.equal(await boards[1].text(), "arrives too");
			ethernet.heal();
			boards[1].say(2, "after");
			assert.equal(await boards[2].text(), "after");
			assert.equal(ethernet.linkCounters(1, 2).cut, 1);
			assert.equal(ethernet.linkCounters(3, 2).cut, 1);
			assert.equal(ethernet.linkCounters(OUTSIDE, 2).cut, 1);
			assert.throws(() => ethernet.setFaults(1, 9, { cut: true }), /no link from 1 to 9/);
		});

		it("loses long packets on a narrow path, also towards the host", async () => {
			const outside = await host();
			ethernet.setFaults(2, undefined, { mtuBytes: 100 });
			ethernet.setFaults(undefined, 2, { mtuBytes: 100 });
			boards[1].say(2, "x".repeat(73));
			outside.say(ethernet.loopbackPort(2), "y".repeat(73));
			boards[1].say(2, "z".repeat(72));
			assert.equal(await boards[2].text(), "z".repeat(72));
			boards[1].say(3, "x".repeat(1472));
			assert.equal((await boards[3].text()).length, 1472);
		});

		it("exchanges the addresses of two boards, towards boards and the host, until this is undone", async () => {
			ethernet.swapAddresses(1, 2);
			boards[3].say(1, "to 10.77.0.1");
			const heard = await boards[2].frames.next();
			assert.deepEqual(heard, udpFrame(3, 7000, 2, 7000, Buffer.from("to 10.77.0.1")));
			boards[2].say(3, "from board 2");
			assert.deepEqual(await boards[3].frames.next(), udpFrame(1, 7000, 3, 7000, Buffer.from("from board 2")));
			boards[1].say(1, "to the board that has the address of the sender");
			assert.equal((await boards[2].datagram()).source, 2);
			const outside = await host();
			outside.say(ethernet.loopbackPort(2), "ports stay with their boards");
			const { source, sourcePort, payload } = await boards[2].datagram();
			assert.equal(payload.toString(), "ports stay with their boards");
			boards[2].say(source, "answer", sourcePort);
			assert.deepEqual(await outside.inbox.next(), { text: "answer", port: ethernet.loopbackPort(2) });
			ethernet.swapAddresses(2, 1);
			boards[3].say(1, "back");
			assert.equal(await boards[1].text(), "back");
		});

		it("delivers an ARP request to the board that has the address, and not to one that only believes so", async () => {
			ethernet.swapAddresses(1, 2);
			boards[3].send(arpRequest(3, 1));
			assert.equal(arpRequestTarget(await boards[2].frames.next()), 2);
			boards[1].send(arpRequest(1, 3));
			assert.deepEqual(await boards[3].frames.next(), arpRequest(2, 3));
			boards[3].say(2, "marker");
			assert.equal(await boards[1].text(), "marker");
		});

		it("returns an address to its first owner when the board that has it is removed", async () => {
			ethernet.swapAddresses(1, 2);
			ethernet.remove(1);
			assert.equal(ethernet.addressOf(2), 2);
			boards[3].say(2, "hello");
			assert.equal(await boards[2].text(), "hello");
		});

		it("accepts a restarted board again", async () => {
			const before = boards[1];
			boards[1] = await FakeBoard.connect(1, ethernet.boardPath(1));
			if (!before.socket.closed) await once(before.socket, "close");
			boards[2].say(1, "again");
			assert.equal(await boards[1].text(), "again");
		});

		it("delivers a burst at the speed of a cable, complete and in order", async () => {
			const count = 30;
			const startMs = performance.now();
			for (let number = 0; number < count; number++) boards[1].say(2, `${number}`.padEnd(1400, "."));
			for (let number = 0; number < count; number++) assert.equal(parseInt(await boards[2].text(), 10), number);
			const bytes = count * 1442;
			assert.ok(performance.now() - startMs > (bytes - 4096) / 1536 - 2, `${performance.now() - startMs} ms`);
		});

		it("serves senders in turn: a flood from one fills only its own share of the cable", async () => {
			for (let number = 0; number < 200; number++) boards[1].say(2, "flood".padEnd(1400, "."));
			while (ethernet.linkCounters(1, 2).sent < 200) await new Promise(setImmediate);
			boards[3].say(2, "hello");
			let before = 0;
			while ((await boards[2].text()) !== "hello") before += 1;
			assert.ok(before < 60, `${before} frames of the flood before it`);
			assert.ok(ethernet.boardDrops(2) > 0, "the flood must lose some of its own frames");
		});

		it("closes a connection that does not send valid frames", async () => {
			boards[1].socket.write(Buffer.alloc(8, 0xff));
			await once(boards[1].socket, "close");
			assert.equal(ethernet.isPresent(1), false);
			boards[2].say(1, "nobody");
			boards[2].say(3, "marker");
			await boards[3].text();
			assert.equal(ethernet.boardDrops(1), 1);
		});

		it("counts unusable frames, and continues", async () => {
			const client = await host();
			client.say(ethernet.loopbackPort(1), Buffer.alloc(1473));
			boards[1].send(Buffer.from("dwarf"));
			boards[1].say(200, "nobody there");
			client.say(ethernet.loopbackPort(1), "known now");
			await boards[1].text();
			boards[1].say(100, "wrong port", client.port === 9 ? 10 : 9);
			boards[1].say(100, "right port", client.port);
			assert.equal((await client.inbox.next()).text, "right port");
			assert.deepEqual(ethernet.counters, { unknown: 2, unfit: 1, long: 1 });
		});

		it("records only over an empty file or an earlier recording", async () => {
			const path = join(folder, "cluster.key");
			for (const text of ["ab".repeat(32), "a"]) {
				writeFileSync(path, text);
				assert.throws(() => ethernet.record(path), /is no recording/);
				assert.equal(readFileSync(path, "utf8"), text);
			}
			writeFileSync(path, "");
			ethernet.record(path);
			ethernet.record(path);
			assert.equal(readFileSync(path).length, 24);
		});

		it("records frames as pcap, up to a size limit", async () => {
			const path = join(folder, "frames.pcap");
			const frame = udpFrame(1, 7000, 2, 7000, Buffer.from("hello"));
			ethernet.record(path, 24 + 2 * (16 + frame.length));
			const startS = Math.floor(Date.now() / 1000);
			for (let i = 0; i < 3; i += 1) {
				boards[1].send(frame);
				await boards[2].frames.next();
			}
			assert.equal(ethernet.stopRecording(), 1);
			const file = readFileSync(path);
			assert.equal(file.readUInt32LE(0), 0xa1b2c3d4);
			assert.deepEqual([file.readUInt16LE(4), file.readUInt16LE(6), file.readUInt32LE(20)], [2, 4, 1]);
			let at = 24;
			for (let i = 0; i < 2; i += 1) {
				const seconds = file.readUInt32LE(at);
				assert.ok(seconds >= startS && seconds <= Date.now() / 1000 + 1);
				assert.ok(file.readUInt32LE(at + 4) < 1_000_000);
				assert.equal(file.readUInt32LE(at + 8), frame.length);
				assert.deepEqual(file.subarray(at + 16, at + 16 + frame.length), frame);
				at += 16 + frame.length;
			}
			assert.equal(at, file.length);
		});
	});
});
