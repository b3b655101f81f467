/** A problem in the words of `balsa status`, the page and MQTT. Scripts read these fields, so they keep their names. */
export interface Explanation {
	/** The code of the problem (core/wire/problems.ts). */
	readonly name: string;
	/** What has happened, and what to do. */
	readonly text: string;
	/** What a failed program has thrown. */
	readonly error?: string;
	/** Only for a problem of the work: the name of its alarm, job, queue or budget, and the program's own words. */
	readonly subject?: string;
	readonly detail?: string;
}
