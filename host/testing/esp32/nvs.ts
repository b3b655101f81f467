/**
 * The room in the settings of a simulated chip, as ESP-IDF's NVS manages it (nvs_storage.cpp, nvs_pagemanager.cpp). A string
 * lies in one page, and is written before its old value is erased. When the active page is full, the page with the fewest
 * live entries moves to the spare page and is erased. If the string does not fit there either, the write fails.
 */

/** Balsa's partition tables give NVS 16 KB, of which one page is spare. */
const PAGES = 4;
const PAGE_ENTRIES = 126;
const ENTRY_BYTES = 32;
const KEY_LENGTH_MAX = 15;

interface Page {
	/** The number of entries that each live key takes. */
	live: Map<string, number>;
	/** Live and erased entries. */
	written: number;
	erases: number;
}

/** One entry for the key, and then the text with a zero behind it. */
function entriesOf(text: string): number {
	return 1 + Math.ceil((Buffer.byteLength(text) + 1) / ENTRY_BYTES);
}

function liveEntries({ live }: Page): number {
	return [...live.values()].reduce((sum, entries) => sum + entries, 0);
}

export class NvsPages {
	/** The blank pages first, and the active one last. */
	readonly #pages = Array.from({ length: PAGES }, (): Page => ({ live: new Map(), written: 0, erases: 0 }));
	#blankPages = PAGES - 1;

	/** How often the most worn page was erased. */
	get erases(): number {
		return Math.max(...this.#pages.map(({ erases }) => erases));
	}

	/**
	 * Takes the room for a write.
	 * @param settings as they are before the write. A test may have changed them directly
	 * @throws Error where the chip's driver would
	 */
	write(settings: ReadonlyMap<string, string>, key: string, text: string): void {
		if (key.length > KEY_LENGTH_MAX) throw new Error("ESP_ERR_NVS_KEY_TOO_LONG");
		if (entriesOf(text) > PAGE_ENTRIES) throw new Error("ESP_ERR_NVS_VALUE_TOO_LONG");
		if (text === "" || text === settings.get(key)) return;
		this.#follow(settings);
		if (!this.#put(key, entriesOf(text))) throw new Error("ESP_ERR_NVS_NOT_ENOUGH_SPACE");
	}

	#follow(settings: ReadonlyMap<string, string>): void {
		for (const { live } of this.#pages) for (const key of live.keys()) if (!settings.get(key)) live.delete(key);
		for (const [key, text] of settings)
			if (text && !this.#pages.some(({ live }) => live.get(key) === entriesOf(text))) this.#put(key, entriesOf(text));
	}

	#put(key: string, entries: number): boolean {
		const fits = () => this.#pages[PAGES - 1].written + entries <= PAGE_ENTRIES;
		if (!fits()) this.#turnPage();
		if (!fits()) return false;
		for (const { live } of this.#pages) live.delete(key);
		this.#pages[PAGES - 1].live.set(key, entries);
		this.#pages[PAGES - 1].written += entries;
		return true;
	}

	#turnPage(): void {
		const pages = this.#pages;
		const [next, ...others] = pages;
		if (this.#blankPages > 1) {
			this.#blankPages--;
			pages.splice(0, PAGES, ...others, next);
			return;
		}
		const freed = others.reduce((best, page) => (liveEntries(page) < liveEntries(best) ? page : best));
		if (liveEntries(freed) === PAGE_ENTRIES) return;
		Object.assign(next, { live: freed.live, written: liveEntries(freed) });
		Object.assign(freed, { live: new Map(), written: 0, erases: freed.erases + 1 });
		pages.splice(0, PAGES, freed, ...others.filter((page) => page !== freed), next);
	}
}
