/** time-socket.c over lwIP's resolver (drivers.test.ts). */
import { timeReceive, timeSend } from "../../../platform/moddable/natives";
import { print } from "../../../platform/qemu/board";
import { equal } from "../../core/bytes-cases.ts";
import { awaitRadio, blocks, denyMemory, lastSent, startRadio, startStack } from "./model/model";

const OWN = 0xc0a8010b;
const [DNS, NTP] = [53, 123];
const [TO_AT, FROM_PORT_AT, TO_PORT_AT, PAYLOAD_AT] = [16, 20, 22, 28];
/** The name of the question has the address 192.168.1.77 for an hour. */
const RECORD = [0xc0, 12, 0, 1, 0, 1, 0, 0, 14, 16, 0, 4, 192, 168, 1, 77];

const sent = () => new DataView(lastSent());

/** Answers the last datagram from each port up to this one. */
function answer(payload: Uint8Array, ports: number): void {
	startRadio(OWN, sent().getUint16(FROM_PORT_AT), payload, ports);
	awaitRadio();
}

function lookUp(packet: DataView, server: string, exists: boolean): void {
	timeSend(server, packet);
	equal(sent().getUint16(TO_PORT_AT), DNS, "the question");
	const response = Uint8Array.of(...new Uint8Array(lastSent(), PAYLOAD_AT), ...RECORD);
	response.set([0x81, exists ? 0x80 : 0x83, 0, 1, 0, Number(exists)], 2);
	answer(response, 1);
	equal(sent().getUint16(TO_PORT_AT), exists ? NTP : DNS, "the request");
}

export default function main(): void {
	const packet = new DataView(new Uint8Array(48).fill(7).buffer);
	startStack();
	equal(timeReceive(packet), false, "before the socket is open");
	denyMemory(true);
	timeSend("192.168.1.9", packet);
	denyMemory(false);
	timeSend("192.168.1.9", packet);
	equal(sent().getUint32(TO_AT), 0xc0a80109, "an address");
	lookUp(packet, "missing.test", false);
	lookUp(packet, "time.test", true);
	equal([sent().getUint32(TO_AT), sent().getUint8(PAYLOAD_AT + 47)].join(), [0xc0a8014d, 7].join(), "a name");

	for (const length of [47, 49, 1400]) answer(new Uint8Array(length), NTP);
	answer(new Uint8Array(48), NTP - 1);
	equal(timeReceive(packet), false, "another length or port");
	for (const fill of [1, 2, 3]) answer(new Uint8Array(48).fill(fill), NTP);
	equal([1, 2, 3].map(() => timeReceive(packet) && packet.getUint8(47)).join(), "1,2,false", "room for two");

	const before = blocks();
	for (let round = 0; round < 1000; round++) timeSend("time.test", packet);
	equal(blocks(), before, "lwIP's memory");
	print("done");
}
