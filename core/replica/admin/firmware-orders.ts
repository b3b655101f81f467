/**
 * Orders that update the firmware of this node (OPERATION_UPDATE, docs/update.md):
 *
 *   old image:  begin, write … write, install ──restart──▶  new image on trial:  confirm
 *       ▲                                                          │                │
 *       ├───────── reject, a crash, a power cut, a minute ─────────┘                │
 *       └───────── revert, if the update fails at a later node ─────────────────────┘
 *
 * A client repeats an order until it gets an answer, even across a restart. So each order names its image, and a
 * duplicate changes nothing. The firmware port keeps all state, because a board's heap has no room for it.
 */
import { readIntegers, writeIntegers } from "../../bytes.ts";
import {
	FIRMWARE_COLUMNS,
	FIRMWARE_INCOMING,
	FIRMWARE_INCOMING_BYTES,
	FIRMWARE_PHASE,
	FIRMWARE_RECEIVED_BYTES,
	FIRMWARE_RUNNING,
	FIRMWARE_SLOT_BYTES,
	type Firmware,
	PHASE_CONFIRMED,
	PHASE_ON_TRIAL,
} from "../../ports.ts";
import { BAD_REQUEST, CONFLICT, DONE, NO_SPACE } from "../../reasons.ts";
import {
	REQUEST_LIMIT,
	UPDATE_BEGIN,
	UPDATE_CONFIRM,
	UPDATE_INSTALL,
	UPDATE_LOOK,
	UPDATE_REJECT,
	UPDATE_REVERT,
	UPDATE_WRITE,
} from "../../wire/client-messages.ts";
import type { Answers } from "../calls/answers.ts";
import { PAGE_BYTES } from "../calls/responder.ts";

/**
 * Carries out the order that the responder has decoded, and answers with the state of the firmware slots. The reason is
 * DONE; CONFLICT if the order does not fit that state; NO_SPACE if the flash does not take the image; or BAD_REQUEST
 * for a malformed order or an image that fails its check.
 */
export function answerFirmwareOrder(firmware: Firmware | null, answers: Answers, bytes: Uint8Array): void {
	if (firmware === null) return answers.refuse(BAD_REQUEST);
	const { page, request, response } = answers.responder;
	// Use the response's row as scratch space, because the response is not begun until `reply`.
	const { fields, row } = response;
	const end = request.offset + request.length;
	if (readIntegers(bytes, request.offset, end, row, 0, 2) !== end || fields[0] > 0xffffffff)
		return answers.refuse(BAD_REQUEST);
	const step = request.fields[REQUEST_LIMIT];
	const reason =
		step === UPDATE_WRITE
			? writeImage(firmware, fields[0], fields[1], bytes, request.secondOffset, request.secondLength)
			: takeStep(firmware, step, fields[0], fields[1]);
	for (let which = 0; which < FIRMWARE_COLUMNS; which++) fields[which] = firmware.state(which);
	answers.reply(reason, writeIntegers(page, 0, PAGE_BYTES, row, 0, FIRMWARE_COLUMNS));
}

function takeStep(firmware: Firmware, step: number, image: number, imageBytes: number): number {
	if (step === UPDATE_LOOK) return DONE;
	if (step === UPDATE_BEGIN) return beginImage(firmware, image, imageBytes);
	if (step === UPDATE_INSTALL) return installImage(firmware, image);
	if (step === UPDATE_CONFIRM || step === UPDATE_REJECT) return endTrial(firmware, image, step === UPDATE_CONFIRM);
	return step === UPDATE_REVERT ? revertImage(firmware, image) : BAD_REQUEST;
}

function isReceiving(firmware: Firmware, image: number): boolean {
	return firmware.state(FIRMWARE_INCOMING_BYTES) > 0 && firmware.state(FIRMWARE_INCOMING) === image;
}

function beginImage(firmware: Firmware, image: number, imageBytes: number): number {
	// During a trial the other slot has the only image that is known to work.
	if (firmware.state(FIRMWARE_PHASE) !== PHASE_CONFIRMED) return CONFLICT;
	if (imageBytes === 0) return BAD_REQUEST;
	if (imageBytes > firmware.state(FIRMWARE_SLOT_BYTES)) return NO_SPACE;
	if (isReceiving(firmware, image) && firmware.state(FIRMWARE_INCOMING_BYTES) === imageBytes) return DONE;
	return firmware.begin(image, imageBytes) ? DONE : NO_SPACE;
}

function writeImage(
	firmware: Firmware,
	image: number,
	at: number,
	bytes: Uint8Array,
	offset: number,
	length: number,
): number {
	if (!isReceiving(firmware, image)) return CONFLICT;
	if (length === 0 || at + length > firmware.state(FIRMWARE_INCOMING_BYTES)) return BAD_REQUEST;
	// The chunk is a duplicate, or an earlier chunk was lost. The answer has the offset at which the client must go on.
	if (at !== firmware.state(FIRMWARE_RECEIVED_BYTES)) return DONE;
	return firmware.append(bytes, offset, length) ? DONE : NO_SPACE;
}

function installImage(firmware: Firmware, image: number): number {
	if (!isReceiving(firmware, image)) return CONFLICT;
	if (firmware.state(FIRMWARE_RECEIVED_BYTES) < firmware.state(FIRMWARE_INCOMING_BYTES)) return CONFLICT;
	if (!firmware.install()) return BAD_REQUEST;
	firmware.restart();
	return DONE;
}

function endTrial(firmware: Firmware, image: number, isKept: boolean): number {
	if (firmware.state(FIRMWARE_RUNNING) !== image) return CONFLICT;
	const phase = firmware.state(FIRMWARE_PHASE);
	if (phase !== PHASE_ON_TRIAL) return isKept && phase === PHASE_CONFIRMED ? DONE : CONFLICT;
	if (isKept) return firmware.confirm() ? DONE : NO_SPACE;
	firmware.restart();
	return DONE;
}

function revertImage(firmware: Firmware, image: number): number {
	if (firmware.state(FIRMWARE_RUNNING) !== image || firmware.state(FIRMWARE_PHASE) !== PHASE_CONFIRMED) return CONFLICT;
	if (!firmware.revert?.()) return NO_SPACE;
	firmware.restart();
	return DONE;
}
