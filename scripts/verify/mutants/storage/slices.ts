/** Mistakes with snapshots that are written while commands are applied. */
import type { Mutant } from "../mutant.ts";

export const SLICE_MUTANTS: readonly Mutant[] = [
	{
		id: "123",
		name: "a key that changed after a snapshot began is in it as it is now",
		oracle: "S4",
		why: "a node that loads the snapshot applies the change again",
		edits: [
			{
				in: "StoreWriter.writeKeys",
				find: "view.look(slot, since, revision)",
				replace: "view.look(slot, NONE, 0)",
			},
		],
	},
	{
		id: "123b",
		name: "a snapshot lacks a key that was deleted while it was written",
		oracle: "S4",
		why: "its head counts the key, so no node can load it",
		edits: [
			{
				in: "StoreWriter.writeKeys",
				find: "!view.look(slot, since, revision)",
				replace: "this.store.keys.versions[slot] === 0 || !view.look(slot, since, revision)",
			},
		],
	},
	{
		id: "123c",
		name: "a command makes the history forget what a snapshot still needs",
		oracle: "S4",
		why: "the command must wait, or the snapshot is torn",
		edits: [
			{
				in: "Growth.admits",
				find: "this.outlasts(floor)",
				replace: "true",
			},
		],
	},
	{
		id: "123d",
		name: "the history forgets events one by one when a snapshot asks how long it lasts",
		oracle: "S4",
		why: "it forgets a sixteenth of them at once",
		edits: [{ in: "Growth.outlasts", find: "gone + history.block - 2", replace: "gone - 1" }],
	},
	{
		id: "123e",
		name: "sessions change before a snapshot has them",
		oracle: "S4",
		why: "they have no history, so the snapshot holds them as they are later",
		edits: [{ in: "Growth.admits", find: "floor === HELD || operation === 0", replace: "operation === 0" }],
	},
	{
		id: "123f",
		name: "a transaction counts as one change of the history",
		oracle: "S4",
		why: "it may make the history forget what a snapshot still needs",
		edits: [{ in: "Growth.addMany", find: "transaction.measure(this, range);", replace: "this.events++;" }],
	},
	{
		id: "123g",
		name: "a deletion adds nothing to the history if the key does not exist yet",
		oracle: "S4",
		why: "a command before it creates the key, and both are applied between two slices",
		edits: [
			{
				in: "Growth.admits",
				find: "pairBytes(row[KEY_LENGTH], valueLength)",
				replace: "has(row[0], ADDS) ? pairBytes(row[KEY_LENGTH], valueLength) : 0",
			},
		],
	},
];
