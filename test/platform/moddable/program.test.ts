/** Bounds what a program's calls cost on RV32IMC. `npm run bench -- --program` prints the figures. */
import assert from "node:assert/strict";
import { buildProgram, measureSuite } from "../../../scripts/measure/program/measure.ts";
import type { Row } from "../../../scripts/measure/program/meter.ts";
import { describeRiscv } from "../../xs-tools.ts";

const MARGIN = 1.1;
/** By row: thousands of instructions, and bytes of the machine stack. The C library has the `jmp_buf` of Espressif's newlib. */
const MEASURED = {
	"put, short text": [510, 3736],
	"put, 256 bytes": [664, 4056],
	"put, 256 bytes of JSON": [702, 3736],
	"put, 256 bytes beyond ASCII": [706, 3736],
	"refused put, 3,000 letters": [160, 4156],
	"get, 256 bytes of JSON": [46, 3736],
	"get, 256 bytes beyond ASCII": [54, 3736],
	"watch, 256 bytes of JSON": [57, 4712],
	"watch, 256 bytes beyond ASCII": [65, 4712],
	"transaction, 256 bytes of JSON": [1001, 4024],
	lead: [1034, 4408],
	"list, 116 keys of 12 bytes": [2854, 4312],
	"start of a watch, 116 keys of 12 bytes": [6379, 4712],
	"start of a watch, 116 keys of 64 bytes": [8296, 4712],
	add: [2055, 6856],
	"push, short text": [3114, 6856],
	"take and finish, short text": [3828, 6376],
	"page, 12 entities, short text": [4600, 7520],
	"idle second, pump": [1688, 3864],
	"idle second, well": [2557, 3864],
	"idle second, well, after 25 days": [2710, 3864],
};

describeRiscv("a program on RV32IMC", () => {
	const rows: Row[] = [];
	const rowOf = (name: string) => rows.find(({ row }) => row === name) ?? assert.fail(name);

	before(async () => {
		const image = await buildProgram();
		for (const suite of [
			"calls",
			"store",
			"keys",
			"recipes",
			"queue",
			"page",
			"events",
			"pump",
			"well",
			"old-well",
		] as const)
			rows.push(...(await measureSuite(image, suite)));
	});

	it("needs at most a tenth more instructions and stack than were measured", () => {
		for (const [name, [thousands, stackBytes]] of Object.entries(MEASURED)) {
			const row = rowOf(name);
			assert.ok(row.instructions > 0 && row.instructions <= MARGIN * 1000 * thousands, JSON.stringify(row));
			assert.ok(row.stack_bytes <= MARGIN * stackBytes, JSON.stringify(row));
		}
	});

	it("pays at most a tenth more for a text of JSON than for its bytes", () => {
		for (const call of ["put", "get", "read", "watch"]) {
			const [text, bytes] = [rowOf(`${call}, 256 bytes of JSON`), rowOf(`${call}, 256 bytes`)];
			assert.ok(text.instructions <= 1.1 * bytes.instructions, JSON.stringify([text, bytes]));
		}
	});

	it("has no turn of more than ten million instructions", () => {
		for (const row of rows) assert.ok(row.longest_turn <= 10_000_000, JSON.stringify(row));
	});
});
