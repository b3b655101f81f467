/**
 * How the costs of the store grow with its keys: a put of a key that exists, a deletion with a new put, a get, and a
 * range of 10. They are measured on a single store of profile L, without consensus.
 */
import { Command, DELETE, GRANT, PUT, REGISTER } from "../../core/command.ts";
import { ENTRY_COMMAND } from "../../core/entry.ts";
import { PROFILE_L } from "../../core/limits.ts";
import { DONE } from "../../core/reasons.ts";
import { Range } from "../../core/store/range.ts";
import { Store } from "../../core/store/store.ts";

export const SIZES: readonly number[] = Object.freeze([100, 1000, 8000]);
/** The state hash reads every key, so it grows with their number. Members compare it now and then. */
const STATE_HASH = "state hash";
export const OPERATIONS: readonly string[] = Object.freeze(["put", "delete and put", "get", "range of 10", STATE_HASH]);
/** Commands of a batch. The history forgets as many events at once, so each batch has its share of that work. */
export const BATCH = PROFILE_L.historyEvents / 16;
/** Batches until the history is full. */
const WARM_UP = 17;

const KEY_BYTES = 8;
const VALUE_BYTES = 16;
const ROOM_BYTES = 64;
const PAGE_BYTES = 1024;
/** A prime, so that the keys are used in an order that visits all of them and is not their own. */
const STRIDE = 5003;

class FilledStore {
	readonly keys: number;
	private readonly store = new Store(PROFILE_L);
	private readonly command = new Command();
	/** The encoded commands of a batch, ROOM_BYTES apart, and their lengths. */
	private readonly commands = new Uint8Array(BATCH * ROOM_BYTES);
	private readonly lengths = new Uint8Array(BATCH);
	/** The keys that a batch reads. */
	private readonly chosen = new Uint8Array(BATCH * KEY_BYTES);
	private readonly key = new Uint8Array(KEY_BYTES);
	private readonly value = new Uint8Array(VALUE_BYTES);
	private readonly page = new Uint8Array(PAGE_BYTES);
	private readonly range = new Range(this.chosen);
	private next = 0;

	constructor(keys: number) {
		this.keys = keys;
		this.command.operation = REGISTER;
		this.encode(0);
		this.command.session = this.store.apply(1, ENTRY_COMMAND, this.commands, 0, this.lengths[0]).session;
		this.grant();
		this.command.keyLength = KEY_BYTES;
		const batches = Math.max(WARM_UP, Math.ceil(keys / BATCH));
		for (let batch = 0; batch < batches; batch++) {
			this.prepare("put");
			this.run("put");
		}
		if (this.store.keys.count !== keys) throw new Error("the store has another number of keys");
	}

	/** Grants all leases that the store can hold. */
	private grant(): void {
		this.command.operation = GRANT;
		this.command.number = 60;
		for (let lease = 0; lease < PROFILE_L.leases; lease++) {
			this.command.sequence++;
			this.encode(0);
			this.store.apply(this.store.appliedIndex + 1, ENTRY_COMMAND, this.commands, 0, this.lengths[0]);
		}
	}

	private encode(place: number): void {
		const at = place * ROOM_BYTES;
		this.lengths[place] = this.command.write(this.commands, at, at + ROOM_BYTES, this.key, this.value) - at;
	}

	/** Chooses the next key: eight decimal digits. */
	private choose(): void {
		let number = (this.next++ * STRIDE) % this.keys;
		for (let digit = KEY_BYTES - 1; digit >= 0; digit--) {
			this.key[digit] = 48 + (number % 10);
			number = Math.floor(number / 10);
		}
	}

	/** Chooses the keys of the next batch and encodes its commands, which is not measured. */
	prepare(operation: string): void {
		const { chosen, command, key } = this;
		if (operation === STATE_HASH) return;
		if (operation === "get" || operation === "range of 10") {
			for (let place = 0; place < BATCH; place++) {
				this.choose();
				// The last keys have fewer than ten after them.
				if (operation === "range of 10" && key[KEY_BYTES - 2] === 57) key[KEY_BYTES - 2] = 48;
				chosen.set(key, place * KEY_BYTES);
			}
			return;
		}
		for (let place = 0; place < BATCH; place++) {
			const isDeletion = operation === "delete and put" && place % 2 === 0;
			if (operation === "put" || isDeletion) this.choose();
			command.operation = isDeletion ? DELETE : PUT;
			command.valueLength = isDeletion ? 0 : VALUE_BYTES;
			command.sequence++;
			this.encode(place);
		}
	}

	/** Runs a batch. */
	run(operation: string): void {
		if (operation === "get") this.get();
		else if (operation === "range of 10") this.readRanges();
		else if (operation === STATE_HASH) this.store.stateHash();
		else this.apply();
	}

	private apply(): void {
		const { commands, lengths, store } = this;
		for (let place = 0; place < BATCH; place++) {
			const index = store.appliedIndex + 1;
			const reply = store.apply(index, ENTRY_COMMAND, commands, place * ROOM_BYTES, lengths[place]);
			if (reply.reason !== DONE) throw new Error(`a command was refused: ${reply.reason}`);
		}
	}

	private get(): void {
		const { chosen, store } = this;
		for (let place = 0; place < BATCH; place++) {
			if (!store.view.get(chosen, place * KEY_BYTES, KEY_BYTES, 0)) throw new Error("a key is missing");
		}
	}

	private readRanges(): void {
		const { chosen, page, range, store } = this;
		range.set(chosen, 0, KEY_BYTES, 0, 0);
		range.setOpen();
		for (let place = 0; place < BATCH; place++) {
			range.offset = place * KEY_BYTES;
			store.view.range(range, 0, 10, 0, page, 0, PAGE_BYTES);
			if (store.view.count !== 10) throw new Error("a range has fewer keys");
		}
	}
}

/**
 * Measures all operations with all numbers of keys, in turns, so that a busy machine disturbs them alike.
 * @param ticks as in `Meter`
 * @param rounds batches of each operation and size
 * @param unit name of the field for the ticks, and the conversion from ticks per operation to its value
 * @returns lines of JSON. `ratio` compares the cost with that for the fewest keys, and `logarithm` does so for the
 * logarithm of their number
 */
export function measureKeys(
	runtime: string,
	ticks: () => number,
	rounds: number,
	unit: (ticks: number) => { readonly [name: string]: number },
): string[] {
	const costs = OPERATIONS.map(() => SIZES.map(() => [] as number[]));
	const stores = SIZES.map((keys) => new FilledStore(keys));
	for (let round = 0; round < rounds; round++)
		for (const [row, operation] of OPERATIONS.entries())
			for (const [column, store] of stores.entries()) {
				store.prepare(operation);
				const start = ticks();
				store.run(operation);
				costs[row][column].push(ticks() - start);
			}
	return OPERATIONS.flatMap((operation, row) => {
		const times = operation === STATE_HASH ? 1 : BATCH;
		const medians = costs[row].map((batches) => batches.sort((a, b) => a - b)[rounds >> 1] / times);
		return SIZES.map((keys, column) =>
			JSON.stringify({
				bench: "keys",
				runtime,
				operation,
				keys,
				...unit(medians[column]),
				ratio: Math.round((medians[column] / medians[0]) * 100) / 100,
				...(operation === STATE_HASH ? {} : { logarithm: LOGARITHMS[column] }),
			}),
		);
	});
}

/** By size: its logarithm, divided by that of the first size. XS may compute logarithms in another way. */
const LOGARITHMS: readonly number[] = Object.freeze([1, 1.5, 1.95]);
