/** One step of a member's update, as a promise (core/replica/admin/firmware-orders.ts). */
import { readIntegers, writeIntegers } from "../../../core/bytes.ts";
import { update } from "../../../core/client/node-calls.ts";
import { FIRMWARE_COLUMNS } from "../../../core/ports.ts";
import { checkType, memberOf, wholeOf } from "../arguments.ts";
import type { Answer } from "./answers.ts";
import type { Connection } from "./connection.ts";
import { bytesOf } from "./data.ts";

export interface FirmwareOrder {
	/** One of the UPDATE_ constants. */
	readonly step: number;
	readonly image?: number;
	/** Bytes of the image for UPDATE_BEGIN; the offset of the chunk for UPDATE_WRITE. */
	readonly number?: number;
	readonly chunk?: Uint8Array;
}

/** The state of a member's firmware slots. The FIRMWARE constants of core/ports.ts explain the fields. */
export interface Slots {
	readonly running: number;
	readonly phase: number;
	readonly slotBytes: number;
	readonly incoming: number;
	readonly incomingBytes: number;
	readonly receivedBytes: number;
}

export interface FirmwareAnswer extends Answer {
	/** The state after the step. It is absent if the member did not answer or takes no firmware. */
	readonly slots?: Slots;
}

/** Room for two CBOR integers of nine bytes each. */
const HEAD_BYTES_MAX = 18;

export async function orderFirmware(
	connection: Connection,
	member: number,
	order: FirmwareOrder,
	timeoutMs?: number,
): Promise<FirmwareAnswer> {
	checkType(order, "order", "object");
	const chunk = bytesOf(order.chunk ?? "", "order.chunk");
	const fields = new Float64Array(FIRMWARE_COLUMNS);
	const row = new DataView(fields.buffer);
	const answer = await connection.call(timeoutMs, (client, call) => {
		fields.set([wholeOf(order.image ?? 0, "order.image"), wholeOf(order.number ?? 0, "order.number")]);
		const room = new Uint8Array(HEAD_BYTES_MAX);
		const head = room.subarray(0, writeIntegers(room, 0, room.length, row, 0, 2));
		return update(client, call, memberOf(member), wholeOf(order.step, "order.step", 0, 0xffff), head, chunk);
	});
	if (readIntegers(answer.value, 0, answer.value.length, row, 0, FIRMWARE_COLUMNS) < 0) return answer;
	const [running, phase, slotBytes, incoming, incomingBytes, receivedBytes] = fields;
	return { ...answer, slots: { running, phase, slotBytes, incoming, incomingBytes, receivedBytes } };
}
