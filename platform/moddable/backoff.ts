/**
 * Joins an access point, and joins it again whenever the connection is lost. An attempt has a time limit, and a pause
 * follows each failure. This class knows neither timers nor the SDK: its owner calls `step` when the connection has
 * changed, and when the returned time is over.
 */

/** The part of ECMA-419's Wi-Fi interface that is needed here. */
export interface Radio {
	/** 200 idle, 300 connecting, 400 associated, 500 with an address. */
	readonly connection: number;
	/** The station's address as a text; "" or one of IPv6 if it has none of IPv4. */
	readonly address: string;
	/** An address that was good at the last step, or "". To test it again would allocate. */
	readonly joinedAddress?: string;
	connect(): void;
	disconnect(): void;
}

export const CONNECTED = 500;
export const CONNECTING = 300;
export const IDLE = 200;

const ATTEMPT_MS_MAX = 30_000;
const PAUSE_MS_MIN = 1_000;
/** Short, because the job stands still until the boards have joined, and a search costs a missing router nothing. */
const PAUSE_MS_MAX = 2_000;
/** How often a joined station is checked, in case an event was lost. */
const WATCH_MS = 10_000;

const PAUSING = 0;
const ATTEMPTING = 1;
const JOINED = 2;

export class Reconnector {
	/** Failed attempts since the last success, and lost connections since boot. */
	failures = 0;
	losses = 0;
	private readonly radio: Radio;
	private state = PAUSING;
	/** When the attempt or the pause ends. */
	private dueMs = 0;

	constructor(radio: Radio) {
		this.radio = radio;
	}

	get isJoined(): boolean {
		return this.state === JOINED;
	}

	/** @internal */
	get isPausing(): boolean {
		return this.state === PAUSING;
	}

	/**
	 * @param mayAttempt false makes a pause last longer
	 * @returns milliseconds after which `step` must be called again at the latest
	 */
	step(nowMs: number, mayAttempt = true): number {
		const connection = this.radio.connection;
		// The SDK stays at CONNECTED when the lease of its address ends.
		if (connection >= CONNECTED && this.hasAddress()) {
			this.state = JOINED;
			this.failures = 0;
			return WATCH_MS;
		}
		if (this.state === JOINED) {
			this.losses++;
			if (connection > IDLE) this.radio.disconnect();
			this.pause(nowMs, 0);
		}
		if (this.state === ATTEMPTING && (connection <= IDLE || nowMs >= this.dueMs)) {
			if (connection > IDLE) this.radio.disconnect();
			this.pause(nowMs, this.failures++);
		}
		if (this.state === PAUSING && nowMs >= this.dueMs && mayAttempt) this.attempt(nowMs);
		return Math.max(1, this.dueMs - nowMs);
	}

	private hasAddress(): boolean {
		const { address, joinedAddress } = this.radio;
		return (Boolean(joinedAddress) && address === joinedAddress) || /^[1-9][0-9.]+$/.test(address);
	}

	/** Leaves the network. The pause lets the radio's late events pass before the next attempt. */
	leave(nowMs: number): void {
		if (this.radio.connection > IDLE) this.radio.disconnect();
		this.failures = 0;
		this.pause(nowMs, 0);
	}

	private pause(nowMs: number, failures: number): void {
		this.state = PAUSING;
		this.dueMs = nowMs + (failures === 0 ? PAUSE_MS_MIN : PAUSE_MS_MAX);
	}

	private attempt(nowMs: number): void {
		this.state = ATTEMPTING;
		this.dueMs = nowMs + ATTEMPT_MS_MAX;
		try {
			// The radio may be half joined already. Then it would refuse every `connect`.
			if (this.radio.connection > IDLE) this.radio.disconnect();
			this.radio.connect();
		} catch {
			// The radio refuses for now: it has no memory, or is still leaving the last network. Count a failed attempt.
			this.pause(nowMs, this.failures++);
		}
	}
}
