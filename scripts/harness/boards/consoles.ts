/** Counts and checks what the boards of a test print on their consoles. */
import { expect } from "../../../host/emulator/expect.ts";

// These texts come from core/text/event-text.ts.
const LEADS = /^leads term (\d+) /;
const INSTALLED = /^installed a snapshot /;
// This one comes from platform/qemu/board/flash.c.
const TORN = /^the power fails in the middle of a program/;
const CRASH = /^(engine|fault|watchdog|uncaught exception): /;

export class Consoles {
	/** By member: the last line of its console, or of the launcher about it. */
	readonly lastWords = new Map<number, string>();
	/** Elections that boards have won, and snapshots that they have installed. */
	elections = 0;
	snapshotsInstalled = 0;
	tornPrograms = 0;
	/** Boards that ran out of memory, faulted, got stuck or threw. They restart by themselves, so nothing else shows it. */
	readonly crashes: string[] = [];
	readonly #leaders = new Map<number, number>();
	#twoLeaders = "";

	hear(id: number, text: string): void {
		this.lastWords.set(id, text);
		if (INSTALLED.test(text)) this.snapshotsInstalled += 1;
		if (TORN.test(text)) this.tornPrograms += 1;
		if (CRASH.test(text)) this.crashes.push(`board ${id}: ${text}`);
		const leads = LEADS.exec(text);
		if (leads === null) return;
		this.elections += 1;
		const term = Number(leads[1]);
		const other = this.#leaders.get(term);
		if (other === undefined) this.#leaders.set(term, id);
		else this.#twoLeaders = `boards ${other} and ${id} lead term ${term}`;
	}

	/** Election safety (Raft figure 3). @throws Unmet if a term had two leaders, or one node led it twice */
	check(): void {
		expect(this.#twoLeaders === "", "one leader in each term", this.#twoLeaders);
	}
}
