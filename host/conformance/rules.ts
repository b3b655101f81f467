/** What every state machine must do (core/state-machine.ts), as checks. */
import assert from "node:assert/strict";
import { ENTRY_COMMAND, ENTRY_CONFIGURATION, ENTRY_NO_OP } from "../../core/entry.ts";
import { DATAGRAM_BYTES } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { PAGE_BYTES } from "../../core/replica/calls/responder.ts";
import { Random } from "../../sim/random.ts";
import { applyTo, assertSameBytes, COMMANDS, CONFIGURATION, lend, type Trial } from "./trial.ts";

/** A rule reads about so many bytes of damaged snapshots, so that a large state does not take hours. */
const DAMAGED_BYTES = 20_000_000;
const CHANGED = "the state has changed";

function isDeterministic(trial: Trial): void {
	for (let seed = 1; seed <= 8; seed++) {
		const [one, other] = [trial.create(), trial.create()];
		trial.grow(new Random(seed), COMMANDS, one, other);
		trial.assertSame(one, other);
	}
}

function hashesItsState(trial: Trial): void {
	const [machine, random] = [trial.create(), new Random(1)];
	const hashes = new Set<number>();
	for (let i = 0; i < COMMANDS; i++) {
		const hash = machine.stateHash();
		assert.ok(hash === hash >>> 0, "stateHash must return an unsigned 32-bit number");
		hashes.add(hash);
		trial.grow(random, 1, machine);
	}
	assert.ok(hashes.size > 1, "no command changes stateHash");
}

function skipsOtherEntries(trial: Trial): void {
	const machine = trial.grown(1);
	const before = [machine.revision, machine.stateHash()];
	applyTo(machine, new Uint8Array(0), ENTRY_NO_OP);
	applyTo(machine, CONFIGURATION, ENTRY_CONFIGURATION);
	assert.deepEqual([machine.revision, machine.stateHash()], before, CHANGED);
}

function takesAnyBytes(trial: Trial): void {
	const [machine, random] = [trial.grown(1), new Random(1)];
	const { commandBytes, keyBytes } = trial.limits;
	const page = new Uint8Array(PAGE_BYTES);
	for (let i = 0; i < 20_000; i++) {
		const bytes = random.below(2) === 0 ? trial.command(random, machine) : new Uint8Array(random.below(commandBytes));
		for (let changes = random.below(4); changes > 0; changes--)
			if (bytes.length > 0) bytes[random.below(bytes.length)] = random.below(256);
		const cut = random.below(4) === 0 ? bytes.slice(0, random.below(bytes.length + 1)) : bytes;
		const hash = i % 64 === 0 ? machine.stateHash() : undefined;
		const length = lend(cut.subarray(0, keyBytes), (...question) => machine.query?.(...question, page, PAGE_BYTES));
		assert.ok((length ?? 0) <= PAGE_BYTES, "query has passed its limit");
		const reason = lend(cut, (...payload) => machine.check(...payload));
		if (hash !== undefined) assert.equal(machine.stateHash(), hash, "check or query has changed the state");
		if (reason === DONE) applyTo(machine, cut);
	}
}

/** Most valid questions are a few small bytes, which damaged commands seldom are. */
function onlyReadsInQueries(trial: Trial): void {
	const [machine, random, page] = [trial.grown(1), new Random(2), new Uint8Array(PAGE_BYTES)];
	const hash = machine.stateHash();
	for (let i = 0; i < 5000; i++) {
		const bytes = new Uint8Array(random.below(5)).map(() => random.below(2 << random.below(8)));
		lend(bytes, (...question) => machine.query?.(...question, page, PAGE_BYTES));
	}
	assert.equal(machine.stateHash(), hash, CHANGED);
}

function survivesSnapshots(trial: Trial): void {
	for (let count = 0; count <= COMMANDS; count += COMMANDS / 8) {
		const machine = trial.grown(count, count);
		const stream = trial.snapshotOf(machine);
		for (let size = trial.sliceBytesMin; size <= DATAGRAM_BYTES; size += 61) {
			assertSameBytes(trial.snapshotOf(machine, size), stream);
			const other = trial.grown(99);
			trial.load(other, stream, size);
			trial.assertSame(other, machine);
		}
	}
}

function goesOnAfterRestarts(trial: Trial): void {
	const [machine, random] = [trial.create(), new Random(7)];
	for (let restarts = 0; restarts < 10; restarts++) {
		trial.grow(random, 50, machine);
		const other = trial.create();
		trial.load(other, trial.snapshotOf(machine));
		trial.grow(random, 50, machine, other);
		trial.assertSame(other, machine);
	}
}

function appliesDuringSnapshots(trial: Trial): void {
	const [machine, twin, random] = [trial.grown(1), trial.grown(1), new Random(5)];
	const stream = trial.snapshotOf(twin);
	const written = trial.snapshotOf(machine, trial.sliceBytesMin, () => {
		const bytes = trial.command(random, machine);
		if (machine.admits?.(ENTRY_COMMAND, bytes, 0, bytes.length))
			for (const each of [machine, twin]) applyTo(each, bytes);
	});
	assertSameBytes(written, stream);
	const isRead = trial.read(machine, stream, false, trial.sliceBytesMin, () => trial.grow(random, 3, machine, twin));
	assert.ok(isRead, "a command has disturbed the verification of a snapshot");
	trial.assertSame(machine, twin);
}

function refusesOtherLengths(trial: Trial): void {
	const stream = trial.snapshotOf(trial.grown(1));
	const machine = trial.grown(2);
	const longer = new Uint8Array(stream.length + 1);
	longer.set(stream);
	assert.ok(!trial.read(machine, longer, false), "a byte behind the last item is accepted");
	const step = Math.ceil(stream.length ** 2 / DAMAGED_BYTES);
	for (let length = stream.length - 1; length >= 0; length -= step) {
		const isRead = trial.read(machine, stream.subarray(0, length), false);
		assert.ok(!isRead, "isRead is true although items are missing; store their number in beginWriting");
	}
	trial.assertSame(machine, trial.grown(2));
}

/** @returns how many damaged snapshots were those of another state */
function loadsWhatItVerified(trial: Trial): number {
	const [machine, random] = [trial.grown(2), new Random(3)];
	const stream = trial.snapshotOf(trial.grown(1));
	const hash = machine.stateHash();
	let verified = 0;
	for (let i = 0; i < Math.min(5000, DAMAGED_BYTES / stream.length); i++) {
		const damaged = stream.slice();
		for (let changes = 1 + random.below(3); changes > 0; changes--)
			damaged[random.below(damaged.length)] ^= 1 << random.below(8);
		const isState = trial.read(machine, damaged, false);
		assert.equal(machine.stateHash(), hash, CHANGED);
		if (!isState) continue;
		verified++;
		assert.ok(trial.read(trial.create(), damaged, true), "a verified snapshot does not load");
	}
	return verified;
}

function clears(trial: Trial): void {
	const [machine, fresh] = [trial.grown(1), trial.create()];
	machine.clear();
	assert.equal(machine.stateHash(), fresh.stateHash(), "clear leaves a part of the state");
	assert.equal(machine.revision, fresh.revision, "clear does not reset the revision");
}

/** By what the state machine does. Each check throws if it does not. */
export const RULES: Readonly<Record<string, (trial: Trial) => unknown>> = {
	"reaches the same state and gives the same replies for the same commands": isDeterministic,
	"has a hash that follows its state": hashesItsState,
	"only moves the applied index for an entry that is no command": skipsOtherEntries,
	"answers any bytes with a reason, and never with an exception": takesAnyBytes,
	"changes nothing in query": onlyReadsInQueries,
	"can be cleared": clears,
	"survives a snapshot, written in slices and read in windows of any size": survivesSnapshots,
	"goes on after a restart from a snapshot as if it had applied every entry": goesOnAfterRestarts,
	"applies commands while it verifies a snapshot, and those that it admits while it writes one": appliesDuringSnapshots,
	"refuses every cut or longer stream, and changes nothing after beginReading(false)": refusesOtherLengths,
	"loads what it has verified, whatever the bytes are": loadsWhatItVerified,
};
