/**
 * The Wi-Fi station of a board that sleeps. A scan of all channels takes 2.4 s, which is most of a waking. So the first
 * attempt goes to the access point of the last waking, and only later attempts scan.
 */
import { milliseconds, radioAccessPoint } from "../../../platform/moddable/natives";
import { sleepNoteRead, sleepNoteWrite } from "../../../platform/moddable/sleep/natives";
import { Station } from "../../../platform/moddable/station.ts";

/** The note has the BSSID, the channel, and the number of joins that may still use them. */
const CHANNEL_AT = 6;
const JOINS_AT = 7;
const NOTE_BYTES = 8;
/** After so many joins the board scans again, because a stronger access point may have appeared. */
const JOINS_MAX = 200;
/** The next waking scans if this one has gone so long without an address, and then sleeps without one. */
const PATIENCE_MS = 2000;

export class WakingStation extends Station {
	private readonly note = new Uint8Array(NOTE_BYTES);
	private readonly startMs = milliseconds();
	private hasTried = false;
	/** The joins that are left if the present attempt succeeds. */
	private joinsLeft = 0;

	override connect(): void {
		const { note } = this;
		sleepNoteRead(note);
		const isDirect = !this.hasTried && note[JOINS_AT] > 0;
		this.hasTried = true;
		this.joinsLeft = isDirect ? note[JOINS_AT] - 1 : JOINS_MAX;
		if (isDirect) this.joinAt(note[CHANNEL_AT], note.slice(0, CHANNEL_AT));
		else super.connect();
	}

	/** Call it before the board sleeps. */
	leaveNote(): void {
		const { joinedAddress, note } = this;
		// A program with nothing to send sleeps before the join has ended, which says nothing about the access point.
		if (!joinedAddress && milliseconds() < this.startMs + PATIENCE_MS) return;
		note[CHANNEL_AT] = radioAccessPoint(note.subarray(0, CHANNEL_AT));
		note[JOINS_AT] = joinedAddress && note[CHANNEL_AT] > 0 ? this.joinsLeft : 0;
		sleepNoteWrite(note);
	}
}
