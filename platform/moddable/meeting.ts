/**
 * Keeps boards without a router on one channel, so that ESP-NOW works between them. The SDK's search for the router
 * makes a board deaf for 2.4 s, which is two election timeouts. So this one scans one channel at a time:
 *
 *   meeting channel   ──────┐ ┌──────┐ ┌──────┐ ┌─ hint ─ hint ─ hint ─┐
 *   scans                   └─┘      └─┘      └─┘                      └── joins on 9
 *                            8    the last     9: the router is here
 *
 * The hints make the other boards scan that channel at once, so that all move together.
 */
import { radioChannel, radioScan, radioScanResult, radioSetChannel, random32 } from "./natives";

/** What the search needs of the spare path. */
export interface Hints {
	/** Broadcasts once that the router is on this channel. */
	sendHint(channel: number): void;
	/** @returns the channel of the last hint since the last call, or 0. Anybody in range may have sent it */
	takeHint(): number;
	/** True during a scan, when a frame would be sent in vain. */
	isAway: boolean;
}

/** A station with two networks of different names. A scan looks for one name. */
interface Names {
	/** Turns to the other network. */
	swap(): void;
}

const CHANNELS = 13;
/** Longer than the time between two beacons, because a board may only listen on some channels. */
const SCAN_MS = 120;
const SCAN_MS_MAX = 1000;
/** The least time between two regular scans, and between two that hints cause. */
const SCAN_INTERVAL_MS = 1000;
/** Keeps the scans from falling in step with heartbeats and retries. */
const JITTER_MS = 200;
const HINTS = 3;
/** The hints together last longer than a scan, so a board that scans hears one too. */
const HINT_INTERVAL_MS = 100;
/** The router counts as gone after so many scans of its channel in a row have not found it. */
const MISSES_MAX = 3;
/** After so many scans in a row that the radio has refused or not ended, the SDK searches. */
const FAULTS_MAX = 10;
/** Each attempt makes the board deaf, so it tries ever more seldom to join a router that refuses it. */
const RETRY_MS_MIN = 2000;
const RETRY_MS_MAX = 30_000;
/** The time in which a new network reaches all boards by the spare path. A board that left sooner would be alone. */
const SPREAD_MS = 15_000;

export class Meeting {
	/** True when the station should try to join: `bssid` if `seenChannel` is above 0, else by the SDK's search. */
	mayJoin = false;
	/** The channel on which scans see the router, or 0. */
	seenChannel = 0;
	readonly bssid = new Uint8Array(6);
	private readonly meetingChannel: number;
	private readonly hints: Hints;
	/** Where the router was last. Every other scan goes there. */
	private lastChannel: number;
	/** Counts the regular scans. Each board begins elsewhere, so together they find a new channel sooner. */
	private turn = random32() % (2 * CHANNELS);
	/** The channel of the scan that runs, or 0. */
	private scannedChannel = 0;
	private hintsLeft = 0;
	private misses = 0;
	private faults = 0;
	/** When the scan that runs is given up, or the next hint is sent. */
	private dueMs = 0;
	/** The earliest times for a regular scan, for a scan that a hint causes, and for an attempt to join. */
	private scanMs = 0;
	private hintedScanMs = 0;
	private joinMs = 0;
	/** Only with two networks: `joinMs` of the other one, and from when on regular scans look for it. */
	declare private otherJoinMs?: number;
	declare private swapMs?: number;
	/** Only with two networks: the channel to scan at once, or 0. A hint does not say which name it means. */
	declare private nextChannel?: number;
	/** Only with two networks: where the board waited before its last scan. The others are still there. */
	declare private formerChannel?: number;

	constructor(meetingChannel: number, hints: Hints) {
		this.meetingChannel = this.lastChannel = meetingChannel;
		this.hints = hints;
	}

	noteJoined(): void {
		this.lastChannel = radioChannel() || this.lastChannel;
		this.joinMs = 0;
		this.restart(false);
	}

	/** @internal */
	noteOther(nowMs: number): void {
		this.otherJoinMs = 0;
		this.swapMs = nowMs + SPREAD_MS;
	}

	/**
	 * Each network has its own backoff, so that one with a wrong password does not hold up the other.
	 * @internal
	 */
	noteSwap(): void {
		const { joinMs } = this;
		this.joinMs = this.otherJoinMs ?? 0;
		this.otherJoinMs = joinMs;
	}

	/**
	 * Stays on the channel of the last router, and scans it at once.
	 * @internal
	 */
	lookHere(): void {
		this.mayJoin = false;
		this.nextChannel = this.seenChannel = this.lastChannel;
	}

	/** @param failures the attempts that have failed before this one */
	noteAttempt(nowMs: number, failures: number): void {
		this.mayJoin = false;
		this.joinMs = nowMs + Math.min(RETRY_MS_MAX, RETRY_MS_MIN << Math.min(failures, 4));
	}

	/** Forgets what the scans have seen. @param mayJoin true lets the SDK search once */
	restart(mayJoin: boolean): void {
		this.seenChannel = this.scannedChannel = this.hintsLeft = this.faults = 0;
		this.hints.isAway = false;
		this.mayJoin = mayJoin;
	}

	/**
	 * Call it often while the station is neither joined nor joining. It allocates nothing.
	 * @param ssid "" to stay on the meeting channel without looking for a router
	 */
	step(nowMs: number, ssid: string, names?: Names): void {
		const wasScanning = this.scannedChannel > 0;
		if (wasScanning && !this.endScan(nowMs, names)) return;
		this.tune();
		// The name may have changed.
		if (wasScanning && names) return;
		if (this.hintsLeft > 0) this.announce(nowMs);
		else if (ssid && !this.mayJoin) this.beginScan(nowMs, ssid, names);
	}

	/** A board that sees a router, but cannot join it, waits on the router's channel. Those that have joined are there. */
	private tune(): void {
		const channel = (this.hintsLeft === 0 ? this.seenChannel : this.formerChannel) || this.meetingChannel;
		if (radioChannel() !== channel) radioSetChannel(channel);
		this.hints.isAway = false;
	}

	private announce(nowMs: number): void {
		if (nowMs < this.dueMs) return;
		this.dueMs = nowMs + HINT_INTERVAL_MS;
		if (--this.hintsLeft > 0) this.hints.sendHint(this.seenChannel);
		else this.mayJoin = nowMs >= this.joinMs;
	}

	private beginScan(nowMs: number, ssid: string, names?: Names): void {
		const channel = this.chooseChannel(nowMs, names);
		if (channel === 0) return;
		if (!radioScan(ssid, channel, SCAN_MS)) return this.noteFault();
		this.scannedChannel = channel;
		this.dueMs = nowMs + SCAN_MS_MAX;
		this.hints.isAway = true;
	}

	/** A hint never replaces a regular scan, or forged hints could hide the router. @returns 0 if no scan is due */
	private chooseChannel(nowMs: number, names?: Names): number {
		const { nextChannel } = this;
		if (nextChannel) {
			this.nextChannel = 0;
			return nextChannel;
		}
		const hinted = nowMs >= this.hintedScanMs ? this.hints.takeHint() : 0;
		if (hinted > 0) {
			this.hintedScanMs = nowMs + SCAN_INTERVAL_MS;
			if (names) this.nextChannel = hinted;
			return hinted;
		}
		if (nowMs < this.scanMs) return 0;
		this.scanMs = nowMs + SCAN_INTERVAL_MS + (random32() % JITTER_MS);
		this.turn = (this.turn + 1) % (2 * CHANNELS);
		return this.turn % 2 === 1 ? this.lastChannel : 1 + (this.turn >> 1);
	}

	/** @returns false while the scan runs */
	private endScan(nowMs: number, names?: Names): boolean {
		const channel = radioScanResult(this.bssid);
		if (channel < 0 && nowMs < this.dueMs) return false;
		if (channel < 0) this.noteFault();
		else this.faults = 0;
		if (names || this.formerChannel) this.formerChannel = this.seenChannel;
		// With two names, every other scan misses a router that is there.
		const missesMax = names ? 2 * MISSES_MAX : MISSES_MAX;
		if (channel > 0) this.noteRouter(nowMs, channel);
		else if (this.scannedChannel === this.seenChannel && ++this.misses >= missesMax) this.seenChannel = 0;
		this.scannedChannel = 0;
		if (!names) return true;
		if (this.mayJoin || this.hintsLeft > 0) this.nextChannel = 0;
		// The names change after every other regular scan. The number of channels is odd, so each gets both names.
		else if (this.nextChannel || (this.turn % 2 === 0 && nowMs >= (this.swapMs ?? 0))) names.swap();
		return true;
	}

	private noteRouter(nowMs: number, channel: number): void {
		if (channel === this.seenChannel) this.mayJoin = nowMs >= this.joinMs;
		// One more interval lets the last hint leave before the radio does.
		else this.hintsLeft = HINTS + 1;
		this.seenChannel = this.lastChannel = channel;
		this.dueMs = nowMs;
		this.misses = 0;
	}

	private noteFault(): void {
		if (++this.faults >= FAULTS_MAX) this.restart(true);
	}
}
