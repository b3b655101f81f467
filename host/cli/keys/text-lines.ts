/** The lines of a text as editors and shells save it: UTF-8 or UTF-16, with LF, CR LF or CR. */
import { REQUEST_TOO_LARGE } from "../../../core/reasons";
import { markedEncoding } from "../../system/text-file";
import { failureOf, usage } from "../../terminal/exit";
import { Line, QUOTED } from "./transaction-line";

/** So much is decoded at once: the text of a whole batch would take several times its bytes. */
const PART_BYTES = 65_536;
/** A request has at most 1,280 bytes, and no byte of it takes more than four characters. */
const LINE_LENGTH_MAX = 65_536;

function* partsOf(bytes: Uint8Array): Generator<string> {
	const decoder = new TextDecoder(markedEncoding(bytes), { fatal: true });
	try {
		for (let at = 0; at < bytes.length; at += PART_BYTES)
			yield decoder.decode(bytes.subarray(at, at + PART_BYTES), { stream: at + PART_BYTES < bytes.length });
	} catch {
		throw usage("the text is not UTF-8; save it so, and write other bytes as \\xHH in double quotes");
	}
}

/** @param start of the text @returns what ends its lines. Where that is LF, a CR is a space, or data between quotes */
function lineEndOf(start: string): string {
	if (start.slice(0, -1).includes("\n") || !start.includes("\r")) return "\n";
	const [first] = start.split("\r", 1);
	const isInQuotes = !/^\s*#/.test(first) && /["']/.test(first.replace(new RegExp(QUOTED, "g"), ""));
	return isInQuotes ? "\n" : "\r";
}

/** @param isHex keys and values are hexadecimal digits @throws CommandFailure if the bytes are no such text */
export function* linesOf(bytes: Uint8Array, isHex: boolean): Generator<Line> {
	let end: string | undefined;
	let rest = "";
	let number = 1;
	for (const part of partsOf(bytes)) {
		end ??= lineEndOf(part);
		const texts = (rest + part).split(end);
		rest = texts.pop() ?? "";
		for (const text of texts) yield new Line(text, number++, isHex);
		if (rest.length > LINE_LENGTH_MAX)
			throw failureOf(REQUEST_TOO_LARGE, `line ${number} is longer than any request; put each request on its own line`);
	}
	if (rest !== "") yield new Line(rest, number, isHex);
}
