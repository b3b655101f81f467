/** Runs main.js on simulated boards, with a pit that floods in five minutes unless a pump runs. */
import assert from "node:assert/strict";
import { it } from "node:test";
import { Boards, tryFaults } from "balsa/testing";

const [FLOAT, PUMP] = [1, 4];
/** Levels, in the seconds of inflow that they stand for. */
const [FLOAT_FALLS, FLOAT_RISES, FLOODED] = [20, 60, 300];
const program = new URL("./main.js", import.meta.url);

/** @param broken the ids of the boards whose pump moves no water, and whose float is stuck up or down */
function pit({ pump, floatUp, floatDown } = {}) {
	return (boards, stepMs) => {
		const { notes } = boards;
		const pumps = boards.high(PUMP).filter(({ id }) => id !== pump).length;
		notes.level = Math.max(0, (notes.level ?? 50) + ((1 - 4 * pumps) * stepMs) / 1000);
		// The rule excuses only the water that has come in while no working pump and float had power, until it is pumped out.
		const canPump = boards.all.some(({ id, isOn }) => isOn && id <= 2 && id !== pump && id !== floatDown);
		notes.excused = Math.min(notes.level, (notes.excused ?? 0) + (canPump ? 0 : stepMs / 1000));
		notes.isWet = notes.level > (notes.isWet ? FLOAT_FALLS : FLOAT_RISES);
		for (const board of boards.all)
			board.setPin(FLOAT, board.id === floatUp || (notes.isWet && board.id !== floatDown) ? 0 : 1);
	};
}

function rule(boards) {
	const { all, notes, nowMs } = boards;
	if (all.some((board) => board.isCutOff)) notes.faultMs = nowMs;
	assert.ok((notes.level ?? 0) < FLOODED + (notes.excused ?? 0), "the cellar floods");
	assert.ok(boards.high(PUMP).length <= 1 || nowMs < notes.faultMs + 15_000, "two pumps run");
}

it("lets the pumps alternate", async () => {
	const boards = await Boards.start({ program, model: pit(), rule });
	let last;
	for (let cycle = 0; cycle < 4; cycle++) {
		await boards.until(() => boards.high(PUMP).length === 1);
		assert.notEqual(boards.high(PUMP)[0], last);
		[last] = boards.high(PUMP);
		await boards.until(() => boards.high(PUMP).length === 0);
	}
});

it("lets each pump follow its float while there is no router, also after a power cut", async () => {
	const boards = await Boards.start({ program, model: pit(), rule });
	await boards.advance(10_000);
	boards.setWifi(false);
	for (const board of boards.all) board.powerOn();
	for (const pumps of [2, 0, 2]) await boards.until(() => boards.high(PUMP).length === pumps, 80_000);
	boards.setWifi(true);
	await boards.advance(120_000);
});

it("keeps the cellar dry with one board, if the other pump is broken and its board holds the job", async () => {
	const boards = await Boards.start({ program, model: pit({ pump: 1 }), rule });
	await boards.advance(10_000);
	boards.split(boards.all[1]);
	await boards.advance(400_000);
});

for (const [broken, name, text] of [
	[{ pump: 1 }, "Left pump", "moves too little water, or its float is stuck"],
	[{ floatDown: 2 }, "Right pump's float", "stays down while the other pump works"],
])
	it(`tells the owner of ${JSON.stringify(broken)} broken until it works again, also through a power cut`, async () => {
		let model = pit(broken);
		const boards = await Boards.start({ program, model: (...given) => model(...given), rule });
		const posts = () =>
			boards.all.flatMap((board) => board.posts).filter((post) => post.code && post.name !== "pit" && !post.reminder);
		const messages = () => posts().map((post) => post.message);
		await boards.until(() => posts().length > 0, 400_000);
		await boards.advance(5000);
		for (const board of boards.all) board.powerOn();
		await boards.advance(200_000);
		assert.deepEqual(messages(), [`Sump: ${name}: ${text}`]);
		model = pit();
		await boards.until(() => messages().includes(`Sump: Over: ${name}`), 300_000);
	});

it("tells the owner when the boards brown out at each start of a pump", async () => {
	const boards = await Boards.start({ program, model: pit() });
	const posts = () => boards.all.flatMap((board) => board.posts);
	while (!posts().some((post) => post.code === "RESTARTS")) {
		assert.ok((boards.notes.level ?? 0) < FLOODED, "the cellar floods without a message");
		await boards.until(() => boards.high(PUMP).length > 0);
		boards.high(PUMP)[0].powerOn();
	}
});

it("stops the pumps when the owner switches them off on the page", async () => {
	const boards = await Boards.start({ program });
	boards.all[0].setPin(FLOAT, 0);
	await boards.until(() => boards.high(PUMP).length === 1);
	await boards.usePage(boards.all[2], { "sump/mode": "off" });
	await boards.until(() => boards.high(PUMP).length === 0, 2000);
	await boards.advance(20_000);
	assert.deepEqual(boards.high(PUMP), []);
});

it("leaves the pumps off after a power cut without a router, if the owner has switched them off", async () => {
	const boards = await Boards.start({
		program,
		keys: { "sump/mode": "off" },
		rule: (all) => all.high(PUMP).length === 0,
	});
	for (const board of boards.all) board.setPin(FLOAT, 0);
	await boards.advance(60_000);
	boards.setWifi(false);
	for (const board of boards.all) board.powerOn();
	await boards.advance(60_000);
});

it("posts an alarm if no pump lowers the water, and its end only when the water has fallen", async () => {
	const boards = await Boards.start({ program });
	const posts = () => boards.all.flatMap((board) => board.posts);
	const posted = (message) => posts().some((post) => post.message === message);
	for (const board of boards.all) board.setPin(FLOAT, 0);
	await boards.until(() => posted("Sump: pit: the water does not fall"), 160_000);
	await boards.advance(5000);
	const ofPit = () => posts().filter((post) => post.name === "pit" || post.state === "alive");
	const { length } = ofPit();
	for (const board of boards.all) board.powerOn();
	await boards.advance(120_000);
	assert.equal(ofPit().length, length, "a power cut is no news");
	for (const board of boards.all) board.setPin(FLOAT, 1);
	await boards.until(() => posted("Sump: Over: pit"));
});

it("lets the flash last ten years with a start every five minutes", async () => {
	const model = ({ all, nowMs }) => {
		for (const board of all) board.setPin(FLOAT, nowMs % 300_000 < 50_000 ? 0 : 1);
	};
	const { flashYears } = await tryFaults({ program, seeds: 1, model, rule, thorough: false });
	assert.ok(flashYears > 10, `${flashYears} years`);
});

for (const broken of [{ pump: 1 }, { floatDown: 2 }, { pump: 2, floatUp: 2 }])
	it(`keeps the cellar dry under random faults, with ${JSON.stringify(broken)} broken`, () =>
		tryFaults({ program, seeds: 2, extraMs: 400_000, model: pit(broken), rule }));

it("keeps the cellar dry with either pump, if the other boards stay away for longer than a flood takes", () =>
	tryFaults({ program, seeds: 1, faults: 0, extraMs: 0, goalMs: 1000 * FLOODED, model: pit(), rule }));
