/** radio.c between the Wi-Fi task and the script (drivers.test.ts). */
import {
	espNowOpen,
	espNowQueue,
	espNowReceive,
	espNowSend,
	espNowSent,
	radioAccessPoint,
	radioChannel,
	radioIsJoining,
	radioJoin,
	radioScan,
	radioScanResult,
	radioSetChannel,
} from "../../../platform/moddable/natives";
import { print } from "../../../platform/qemu/board";
import { equal } from "../../core/bytes-cases.ts";
import { occupyQueue, serveQueue } from "./model/model";
import { awaitFrames, denyDriver, endSend, isHearing, lastCall, postEvent, startFrames } from "./model/wifi";

const [SCAN_DONE, CONNECTED, DISCONNECTED] = [1, 4, 5];

function same(actual: unknown[], expected: unknown[], what: string): void {
	equal(actual.join(), expected.join(), what);
}

function refuses(call: () => unknown): boolean {
	try {
		call();
		return false;
	} catch (error) {
		return error instanceof RangeError;
	}
}

/** Checks each frame that waits. @returns how many there were */
function take(length: number, room = 1500): number {
	const [buffer, mac] = [new Uint8Array(room), new Uint8Array(6)];
	let count = 0;
	for (let taken = espNowReceive(buffer, mac); taken > 0; taken = espNowReceive(buffer, mac), count++)
		same([taken, buffer[0], buffer[length - 1]], [length, mac[5], mac[0]], "a frame and its source");
	return count;
}

function hear(length: number, count: number, room?: number): number {
	startFrames(length, count);
	awaitFrames();
	return take(length, room);
}

function checkReceiving(): void {
	same(
		[0, 1, 1470, 1471, 65_540].map((length) => hear(length, 1)),
		[0, 1, 1, 0, 0],
		"frames by their length",
	);
	equal(hear(100, 3, 99), 0, "frames that are longer than the buffer");
	same([hear(56, 1000), serveQueue()], [32, 1], "frames and messages of a flood");
	occupyQueue(10);
	same([hear(56, 2), serveQueue()], [2, 0], "frames and messages with a full queue");
	occupyQueue(0);
	startFrames(333, 5000);
	while (isHearing()) take(333);
	awaitFrames();
	take(333);
}

function checkSending(): void {
	const bytes = new Uint8Array(1500).map((_, at) => at);
	const queue = (peer: number, length = 1470) => espNowQueue(new Uint8Array(6).fill(peer), bytes, length, peer);
	same([queue(1, 1471), queue(2), queue(3, 559), queue(4, 558)], [false, true, false, true], "frames that fit");
	same([espNowSend(), espNowSent(), lastCall()], [2, -1, "1470 bytes 0..189 to 2"], "the first send");
	serveQueue();
	endSend(true);
	same([espNowSent(), serveQueue()], [1, 1], "its end");
	same([espNowSend(), espNowSent(), lastCall()], [4, -1, "558 bytes 0..45 to 4"], "the second send");
	endSend(false);
	same([espNowSent(), espNowSend()], [0, -1], "its end, and an empty queue");
	denyDriver(true);
	same([queue(2), espNowSend()], [true, -1], "a send with NO_MEM");
	denyDriver(false);
	for (let peer = 0; peer < 1000; peer++)
		same([queue(peer), espNowSend()], [true, peer % 256], "a send with a full table, and without callbacks");
	const wrong = [() => queue(2, 0), () => queue(2, 1501), () => espNowQueue(new Uint8Array(5), bytes, 1, 0)];
	same(wrong.map(refuses), [true, true, true], "ranges outside the bytes");
}

function checkScanning(bssid: Uint8Array): void {
	for (const [channel, isDenied, found] of [
		[5, false, 0],
		[6, true, 0],
		[6, false, 6],
	] as const) {
		same([radioScan("barn", channel, 120), lastCall()], [true, `barn on ${channel} for 120 ms`], "a scan");
		same([radioScanResult(bssid), radioSetChannel(11)], [-1, false], "during the scan");
		postEvent(SCAN_DONE);
		denyDriver(isDenied);
		same([radioScanResult(bssid), bssid[5], radioSetChannel(11), radioChannel()], [found, found, true, 11], "after it");
	}
}

function checkJoining(bssid: Uint8Array): void {
	const [ssid, password] = ["s".repeat(32), "p".repeat(64)];
	equal(
		refuses(() => radioJoin(`${ssid}s`, "", 6, bssid)),
		true,
		"a long name",
	);
	denyDriver(true);
	same([radioJoin(ssid, "", 6, bssid), radioIsJoining()], [false, false], "a refused attempt");
	denyDriver(false);
	for (const event of [DISCONNECTED, CONNECTED]) {
		same([radioJoin(ssid, password, 6, bssid), lastCall()], [true, `${ssid} ${password} on 6 at 6`], "an attempt");
		same([radioIsJoining(), radioScan(ssid, 1, 120), radioScanResult(bssid)], [true, false, 0], "during it");
		postEvent(event);
		same([radioIsJoining(), radioAccessPoint(bssid)], [false, event === CONNECTED ? 6 : 0], "after it");
	}
}

export default function main(): void {
	let events = 0;
	denyDriver(true);
	same([espNowOpen(() => {}), take(1)], [false, 0], "a start without memory");
	denyDriver(false);
	equal(
		espNowOpen(() => events++),
		true,
		"a start",
	);
	checkReceiving();
	equal(events, 1, "calls of the script");
	checkSending();
	const bssid = new Uint8Array(6);
	checkScanning(bssid);
	checkJoining(bssid);
	print("done");
}
