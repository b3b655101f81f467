/** The `balsa` command in the process of the test: the same code as in a child, without its start. */
import { main } from "../../../host/cli/main.ts";

export interface Outcome {
	readonly code: number;
	readonly out: string;
	readonly error: string;
}

/**
 * Runs one command to its end.
 * @param encoding of its output: latin1 keeps bytes that are no text
 * @param input of the command, if it reads any
 */
export async function runCommand(
	words: readonly string[],
	encoding: BufferEncoding = "utf8",
	input?: Parameters<typeof main>[2],
): Promise<Outcome> {
	const out: Buffer[] = [];
	let error = "";
	const output = {
		out: (data: Uint8Array) => void out.push(Buffer.from(data)),
		error: (line: string) => void (error += `${line}\n`),
	};
	const code = await main(words, output, input);
	return { code, out: Buffer.concat(out).toString(encoding), error };
}
