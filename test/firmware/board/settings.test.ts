import assert from "node:assert/strict";
import {
	ADMITTED,
	CLONED,
	JOURNAL_LOST,
	NEW_BOARD,
	NOT_BOUND,
	OTHER_IDENTITY,
	Settings,
	type TextStore,
} from "../../../firmware/board/settings.ts";

class MemoryStore implements TextStore {
	readonly texts = new Map<string, string>();
	read(key: string): string {
		return this.texts.get(key) ?? "";
	}
	write(key: string, value: string): void {
		assert.ok(key.length <= 15, "a key of NVS has at most 15 characters");
		this.texts.set(key, value);
	}
}

const JOURNAL = { clusterHigh: 1, clusterLow: 2, id: 3, incarnation: 1 };
const MAC = "240ac4000001";

describe("a board that finds a node on its flash", () => {
	function bound(): Settings {
		const settings = new Settings(new MemoryStore());
		settings.bind(JOURNAL, MAC);
		return settings;
	}

	it("may run it if the node is bound to this board", () => assert.equal(bound().admit(JOURNAL, MAC), ADMITTED));
	it("is a new board if it has neither a journal nor a binding", () =>
		assert.equal(new Settings(new MemoryStore()).admit(null, MAC), NEW_BOARD));
	it("refuses if the flash was copied from another board", () =>
		assert.equal(bound().admit(JOURNAL, "240ac4000009"), CLONED));
	it("refuses if its journal is gone, because the node's promises are lost", () =>
		assert.equal(bound().admit(null, MAC), JOURNAL_LOST));
	it("refuses if only the journal was copied", () =>
		assert.equal(new Settings(new MemoryStore()).admit(JOURNAL, MAC), NOT_BOUND));
	it("refuses if the power failed between the two writes of the binding", () => {
		const store = new MemoryStore();
		new Settings(store).bind(JOURNAL, MAC);
		store.texts.delete("mac");
		assert.equal(new Settings(store).admit(JOURNAL, MAC), NOT_BOUND);
	});
	for (const other of [{ id: 4 }, { incarnation: 2 }, { clusterLow: 3 }])
		it(`refuses if the journal has another ${Object.keys(other)[0]}`, () =>
			assert.equal(bound().admit({ ...JOURNAL, ...other }, MAC), OTHER_IDENTITY));

	it("accepts only a later incarnation after its journal is lost", () => {
		const settings = bound();
		assert.equal(settings.isLaterIncarnation(JOURNAL), false);
		assert.equal(settings.isLaterIncarnation({ ...JOURNAL, incarnation: 2 }), true);
		assert.equal(settings.isLaterIncarnation({ ...JOURNAL, id: 4 }), true);
		assert.equal(settings.isLaterIncarnation({ ...JOURNAL, clusterLow: 3 }), true);
		settings.bind({ ...JOURNAL, incarnation: 12 }, MAC);
		assert.equal(settings.isLaterIncarnation({ ...JOURNAL, incarnation: 9 }), false);
	});

	it("keeps its network and port, and ignores an invalid port", () => {
		const store = new MemoryStore();
		const settings = new Settings(store);
		assert.equal(settings.port, 7000);
		settings.setNetwork("barn", "correct horse");
		settings.setPort(7003);
		assert.deepEqual([settings.ssid, settings.password, settings.port], ["barn", "correct horse", 7003]);
		store.texts.set("port", "99999");
		assert.equal(settings.port, 7000);
	});
});
