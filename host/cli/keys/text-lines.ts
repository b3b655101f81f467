/** The lines of a text in UTF-8, with LF or CR LF. */
import { REQUEST_TOO_LARGE } from "../../../core/reasons.ts";
import { isText } from "../../../platform/node/files/utf8.ts";
import { failureOf, usage } from "../../terminal/exit.ts";
import { Line } from "./transaction-line.ts";

/** So much is decoded at once: the text of a whole batch would take several times its bytes. */
const PART_BYTES = 65_536;
/** A request has at most 1,280 bytes, and no byte of it takes more than four characters. */
const LINE_LENGTH_MAX = 65_536;

/** @param isHex keys and values are hexadecimal digits @throws CommandFailure if the bytes are no such text */
export function* linesOf(bytes: Uint8Array, isHex: boolean): Generator<Line> {
	if (!isText(bytes))
		throw usage(
			"the text is not UTF-8, or has a zero byte; save it as UTF-8, and write other bytes as \\xHH in double quotes",
		);
	const decoder = new TextDecoder();
	let rest = "";
	let number = 1;
	for (let at = 0; at < bytes.length; at += PART_BYTES) {
		const texts = (rest + decoder.decode(bytes.subarray(at, at + PART_BYTES), { stream: true })).split(/\r?\n/);
		rest = texts.pop() ?? "";
		for (const text of texts) yield new Line(text, number++, isHex);
		if (rest.length > LINE_LENGTH_MAX)
			throw failureOf(REQUEST_TOO_LARGE, `line ${number} is longer than any request; end each request with LF`);
	}
	if (rest !== "") yield new Line(rest, number, isHex);
}
