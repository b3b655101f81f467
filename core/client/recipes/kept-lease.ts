/**
 * A lease that is kept alive until its holder ends it or cannot reach the cluster. The holder knows by its own clock until
 * when it may rely on the lease. A holder that is paused does not notice that the time is over, until it runs again.
 */
import { DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND } from "../../reasons.ts";
import { keepAlive } from "../leases.ts";
import { grant, revoke } from "../store-calls.ts";
import { RETRY_MS_MIN } from "../timing.ts";
import { ask, type CallAnswer, type Driver, insist, type Patience, type Verb } from "./driver.ts";

/** The holder sends a keep-alive after each third of the time to live, so that two of them may fail. */
const PART = 3;

export class KeptLease {
	readonly id: number;
	/** The revision of the store at the grant. */
	readonly revision: number;
	/** Resolves when the lease has ended, or when the holder can no longer rely on it. */
	readonly ended: Promise<void>;
	private readonly driver: Driver;
	private readonly partMs: number;
	private readonly followSeconds: number;
	/** The holder relies on the lease until then. */
	private untilMs: number;
	/** The lease lives at least until then, unless it is revoked. */
	private keptUntilMs: number;
	private finish: () => void = () => undefined;

	private constructor(driver: Driver, seconds: number, followSeconds: number, { lease, revision, sentMs }: CallAnswer) {
		this.driver = driver;
		this.followSeconds = followSeconds;
		this.id = lease;
		this.revision = revision;
		this.partMs = Math.ceil((seconds * 1000) / PART);
		this.untilMs = sentMs + seconds * 1000;
		this.keptUntilMs = this.untilMs + followSeconds * 1000;
		this.ended = new Promise((resolve) => {
			this.finish = resolve;
		});
		// A driver that is closed rejects calls. Then nobody keeps the lease alive.
		void this.keep().then(
			() => this.abandon(),
			() => this.abandon(),
		);
	}

	/**
	 * Gets a lease from the cluster, and begins to keep it alive.
	 * @param followSeconds how much longer the cluster keeps the lease than its holder relies on it
	 * @returns undefined if the patience ended first
	 * @throws RecipeFailure for a permanent refusal; without patience, for every refusal
	 */
	static async begin(
		driver: Driver,
		seconds: number,
		patience?: Patience,
		followSeconds = 0,
	): Promise<KeptLease | undefined> {
		// Retrying is safe: if the answer to a grant is lost, nobody renews that lease, and it expires.
		const verb: Verb = (client, call) => grant(client, call, seconds + followSeconds);
		const answer = await (patience ? insist(driver, verb, DONE, patience) : ask(driver, verb));
		return answer.reason === DONE ? new KeptLease(driver, seconds, followSeconds, answer) : undefined;
	}

	isAlive(): boolean {
		return this.driver.nowMs() < this.untilMs;
	}

	leftMs(): number {
		return this.untilMs - this.driver.nowMs();
	}

	keptMs(): number {
		return this.keptUntilMs - this.driver.nowMs();
	}

	/** Reads a key as often as the lease is renewed, and ends the lease if the key was deleted or created again. */
	async endWith(key: Uint8Array, createRevision: number): Promise<void> {
		const { driver, partMs } = this;
		for (await driver.sleep(partMs); this.isAlive(); await driver.sleep(partMs)) {
			const found = await driver.call(partMs, (client, call) => client.get(call, key, 0, key.length));
			const isGone = found.reason === DONE ? found.createRevision !== createRevision : found.reason === KEY_NOT_FOUND;
			if (isGone && this.isAlive()) return this.end();
		}
	}

	/** Ends the lease and deletes its keys. If the cluster does not answer, the lease ends when its time is over. */
	async end(): Promise<void> {
		const { driver, id, untilMs } = this;
		this.abandon();
		const leftMs = () => untilMs - driver.nowMs();
		await insist(driver, (client, call) => revoke(client, call, id), LEASE_NOT_FOUND, { leftMs });
	}

	private abandon(): void {
		this.untilMs = 0;
		this.finish();
	}

	private async keep(): Promise<void> {
		const { driver, id, partMs } = this;
		let pauseMs = partMs;
		for (;;) {
			await driver.sleep(Math.min(pauseMs, Math.max(0, this.leftMs())));
			const leftMs = this.leftMs();
			if (leftMs <= 0) return;
			const answer = await driver.call(leftMs, (client, call) => keepAlive(client, call, id));
			// The holder may have ended the lease meanwhile.
			if (answer.reason === LEASE_NOT_FOUND || this.untilMs === 0) return;
			const seconds = (answer.leaseSeconds ?? answer.createRevision) - this.followSeconds;
			if (answer.reason === DONE) this.untilMs = answer.sentMs + seconds * 1000;
			this.keptUntilMs = this.untilMs + this.followSeconds * 1000;
			pauseMs = answer.reason === DONE ? partMs : RETRY_MS_MIN;
		}
	}
}
