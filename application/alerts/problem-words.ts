/** The everyday words for each problem code (core/wire/problems.ts), for alerts, events and the web page. */
import { type ListedCode, THE_SITE } from "../../core/wire/problems.ts";

/**
 * @param phrase the words after the problem's name. If they end with a colon, a post adds the problem's text
 * @param state the label beside an affected board on the web page
 * @param title the page's headline, to which the names of the affected boards are appended; "" for none
 */
function words(phrase: string, state: string, title = "") {
	return Object.freeze({ phrase, state, title });
}

export type Words = ReturnType<typeof words>;

/** The wording for each problem code. The codes that have a headline for the web page are ordered by urgency. */
export const WORDS: Readonly<Record<ListedCode, Words>> = Object.freeze({
	ALARM: words("", "alarm"),
	JOB_FAILS: words("keeps failing to start:", "job fails to start"),
	JOB_FAULT: words("cannot run on a board:", "cannot do its job"),
	JOB_WITHOUT_MAJORITY: words("runs on a board that is cut off from the others", "runs a job alone"),
	ITEMS_SET_ASIDE: words("has work that could not be done:", "work is left undone"),
	WRITE_REFUSED: words("cannot store its data", "cannot store data"),
	SHARE_TOTAL: words("has a limit that is too low, or is no number", "cannot follow its limit"),
	BAD_SETTING: words("has a value that is not allowed:", "has a wrong setting"),
	LOAD_EXCEEDS: words("has a load that draws too much:", "draws too much"),
	STALE_TOTAL: words("has no recent reading of its meter", "has no recent limit"),
	STALE_LOAD: words("has a load whose meter gives no readings", "load is not measured"),
	PROGRAM_LEFT_OUT: words("the program does not run:", "program does not run", "The program does not run on"),
	PROGRAM_ENDED: words("the program has failed:", "program has failed", "The program has failed on"),
	PROGRAM_CRASHED: words("the program has crashed:", "program has crashed", "The program has crashed on"),
	RESTARTS: words("a board keeps restarting:", "keeps restarting", "The power keeps failing at"),
	NO_ANSWER: words("a board does not answer", "no answer", "No answer from"),
	PROGRAM_ERROR: words(
		"the program has reported an error:",
		"program has an error",
		"The program has reported an error on",
	),
	NO_SPACE: words("the storage is full", "storage is full", "The storage is full on"),
	FLASH_WORN: words("the storage is worn out:", "worn out", "The storage is worn out on"),
	NO_MAJORITY: words("a board cannot reach the others", "cut off", "The others cannot be reached from"),
	NO_WIFI: words("there is no Wi-Fi", "no Wi-Fi", "There is no Wi-Fi at"),
	NO_SPARE_PATH: words(
		"a failure of the router may stop the work",
		"depends on the router",
		"A failure of the router may stop the work on",
	),
	BROWN_OUT: words("a board has restarted from low voltage:", "had low voltage", "The voltage was too low at"),
	NODE_FAULT: words("a board needs attention", "needs attention"),
	UNKNOWN: words("a board needs attention", "needs attention"),
});

/**
 * @param text the problem's details, which select the phrase for a code that has several
 * @param board the problem's board, which does the same
 * @returns the everyday phrase for a problem code
 */
export function phraseOf(code: string, text: string, board?: number): string {
	if (code === "JOB_FAULT" && board === THE_SITE) return "has no board that can run it:";
	if (code === "PROGRAM_ERROR" && text.startsWith("pin ")) return "has an output that stays off:";
	if (code === "WRITE_REFUSED" && text.startsWith("LEASE_LIMIT"))
		return text.endsWith("none is free")
			? "is refused for now, because none is free. The board keeps trying"
			: "is refused, because the program needs too many. Give all its jobs and queues the same option seconds";
	if (code === "SHARE_TOTAL" && text.includes(" is below"))
		return "has too little left for its loads, and may be overloaded";
	if (code === "SHARE_TOTAL" && text.includes(" is no n")) return "has a limit that is no number";
	return (WORDS[code as ListedCode] ?? WORDS.UNKNOWN).phrase;
}
