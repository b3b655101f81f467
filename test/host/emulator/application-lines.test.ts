/** What the launcher makes of the console of a board with an application. */
import assert from "node:assert/strict";
import { ApplicationOutput } from "../../../host/emulator/application-lines.ts";
import { Crashes } from "../../../host/launcher/screen/crashes.ts";
import { Watch } from "../../../host/launcher/screen/watch.ts";

/** @returns what people read of these lines of board 3, without the time of day */
function told(...lines: string[]): string[] {
	const watch = new Watch();
	const output = new ApplicationOutput((line) => watch.hear(3, line, true));
	for (const line of lines) output.hear(line);
	return watch.events.map((event) => event.replace(/^\S+ +/, ""));
}

describe("the console of a board with an application", () => {
	it("tells each change of a pin once, also that of a restart", () =>
		assert.deepEqual(told("pin 4 is 1", "firmware: starts the application", "pin 4 is 0"), [
			"board 3: pin 4 is 1",
			"board 3: pin 4 is 0",
		]));

	it("tells each line of the program as it is, also a repeated one, but no control character", () => {
		const lines = ["node 2 (wet)", "node 2 (wet)", "votes for ui-a module", "\u001b[2J"];
		assert.deepEqual(
			told(...lines.map((line) => `application: ${line}`)),
			[...lines.slice(0, 3), " [2J"].map((line) => `board 3: ${line}`),
		);
	});

	it("keeps the file in a line of a stack", () =>
		assert.deepEqual(told("at open (./valve.js:5)"), ["3 at open (./valve.js:5)"]));

	it("keeps an exception as the last line, and not a frame of its stack", () => {
		const output = new ApplicationOutput(() => {});
		for (const line of ["onStop has thrown 7", "  at onStop (./main.js:9)"]) output.hear(`application: ${line}`);
		assert.equal(output.lastLine, "onStop has thrown 7");
	});

	it("tells a crash that the firmware reports as one that the engine reports", () => {
		const crash = ["stopped: unhandled exception", "Error: dry", "at main (./main.js:2)"];
		const after = ["balsa on 525400000003, started by software; try help", "application: at last"];
		const expected = ["3 uncaught exception: Error: dry", "3 at main (./main.js:2)", "board 3: at last"];
		assert.deepEqual(told(...crash, ...after), expected);
		assert.deepEqual(told(...crash.map((line) => `application: ${line}`), ...after), expected);
	});

	it("tells of the network only when the board leaves it, and when it returns", () => {
		const joined = "joined the network as 10.77.0.3; started by power-on; node starting";
		assert.deepEqual(told(joined, "left the network", joined), ["3 left the network", "3 joined the network"]);
	});

	it("ends the start with the stack when a majority has crashed twice", () => {
		const crashes = new Crashes();
		for (const id of [1, 2, 3, 4, 5, 1, 2, 3]) {
			crashes.check(5);
			for (const line of ["uncaught exception: Error: dry", "at main (./main.js:2)"]) crashes.hear(id, line);
		}
		assert.throws(() => crashes.check(5), /PROGRAM_CRASHES: .*Error: dry\n {2}at main \(\.\/main\.js:2\)\nCorrect/s);
	});

	it("counts a fault of the processor as a crash", () => {
		const crashes = new Crashes();
		for (const id of [1, 2, 1, 2]) crashes.hear(id, "fault: unexpected interrupt");
		assert.throws(() => crashes.check(3), /PROGRAM_CRASHES: .*fault: unexpected interrupt/s);
	});
});

describe("an output that is active low", () => {
	it("counts as on while its pin is low, and as off without power", () => {
		const output = new ApplicationOutput(() => {});
		for (const line of ["pin 4 rests at 1", "pin 4 is 0"]) output.hear(line);
		assert.deepEqual([output.pins, output.loads], [{ 4: 0 }, { 4: 1 }]);
		output.reset();
		assert.deepEqual([output.pins, output.loads], [{ 4: 1 }, { 4: 0 }]);
	});
});
