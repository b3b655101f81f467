/**
 * A place in the line of core/client/recipes/line.ts, with the same keys, so that it also excludes `balsa lock`. That
 * recipe consists of asynchronous functions, which Espruino does not have.
 */
import type { Call } from "../../core/client/call.ts";
import { keepAlive } from "../../core/client/leases.ts";
import { mayPass, type Verb } from "../../core/client/recipes/driver.ts";
import { sortable } from "../../core/client/recipes/names.ts";
import { grant, revoke } from "../../core/client/store-calls.ts";
import { RETRY_MS_MAX, RETRY_MS_MIN } from "../../core/client/timing.ts";
import { DONE, KEY_NOT_FOUND, LEASE_NOT_FOUND, NOT_LEADER } from "../../core/reasons.ts";
import { PAGE_PAIR, PageReader } from "../../core/wire/page.ts";
import type { Connection } from "./connection.ts";
import { bytesOf, textOf } from "./espruino.ts";
import { watchKey } from "./watch.ts";

/** How long others wait after this board has died. */
const SECONDS = 10;

export class Lock {
	/** The fencing token. Each later holder has a larger one. */
	token = 0;
	private readonly connection: Connection;
	private readonly name: string;
	private readonly told: (reason: number) => void;
	private lease = 0;
	private key = "";
	/** The lease lives at least until then. */
	private untilMs = 0;
	private isFirst = false;
	private isOver = false;
	private stopWatch = () => {};

	/** @param told gets DONE when the lock is held; and a reason if the cluster refuses it, or its lease or key is gone */
	constructor(connection: Connection, name: string, told: (reason: number) => void) {
		this.connection = connection;
		this.name = name;
		this.told = told;
		this.insist(
			(client, call) => grant(client, call, SECONDS),
			(answer) => this.stand(answer),
		);
	}

	/** True while the program may rely on the lock, by its own clock. */
	isHeld(): boolean {
		return this.isFirst && !this.isOver && this.connection.nowMs() < this.untilMs;
	}

	/** Lets the next program have the lock, or ends the wait. If the cluster does not answer, the lease ends by itself. */
	release(): void {
		this.isOver = true;
		this.stopWatch();
		if (this.lease !== 0)
			this.connection.call(
				(client, call) => revoke(client, call, this.lease),
				() => {},
			);
	}

	private stand(granted: Call): void {
		this.lease = granted.lease;
		this.key = `${this.name}/w${sortable(this.lease)}`;
		this.keep(granted);
		const key = bytesOf(this.key);
		this.insist(
			(client, call) => client.put(call, key, 0, key.length, key, 0, 0, this.lease),
			(answer) => {
				this.token = answer.createRevision;
				this.look(`${this.name}/`, false);
			},
		);
	}

	private keep(last: Call): void {
		this.untilMs = last.sentMs + SECONDS * 1000;
		const again = () =>
			this.insist(
				(client, call) => keepAlive(client, call, this.lease),
				(answer) => {
					this.keep(answer);
					if (this.token > 0) this.checkKey();
				},
			);
		setTimeout(again, (SECONDS * 1000) / 3);
	}

	/** Somebody may delete the key, and then the next program has the lock. */
	private checkKey(): void {
		const key = bytesOf(this.key);
		this.connection.call(
			(client, call) => client.get(call, key, 0, key.length),
			(reason, answer) => {
				const isGone = reason === DONE ? answer!.createRevision !== this.token : reason === KEY_NOT_FOUND;
				if (isGone && !this.isOver) this.fail(LEASE_NOT_FOUND);
			},
		);
	}

	/** Reads the line from a key on, and waits for the first place that is ahead. @param isInLine an earlier page had the own key */
	private look(start: string, isInLine: boolean): void {
		const from = bytesOf(start);
		const to = bytesOf(`${this.name}0`);
		this.insist(
			(client, call) => client.range(call, 0, from, 0, from.length, to, 0, to.length),
			(page) => {
				const reader = new PageReader();
				let key = "";
				let isFound = isInLine;
				reader.begin(page.answerOffset, page.answerLength);
				while (reader.next(page.answer) === PAGE_PAIR) {
					key = textOf(page.answer, reader.keyOffset, reader.keyLength);
					if (key === this.key) isFound = true;
					else if (this.isPlace(key, reader.lease) && reader.createRevision < this.token)
						return this.waitFor(key, page.revision);
				}
				if (page.more) return this.look(`${key}\0`, isFound);
				if (!isFound) return this.fail(LEASE_NOT_FOUND);
				this.isFirst = true;
				this.told(DONE);
			},
		);
	}

	/** Another line, or a setting, may have a name below this one. The key of an etcd client ends with its lease. */
	private isPlace(key: string, lease: number): boolean {
		const end = key.slice(this.name.length + 1);
		if (lease !== 0 && (end === lease.toString(10) || end === lease.toString(16))) return true;
		const digits = key.slice(this.name.length + 2);
		const isOfLine = key.length === this.key.length && "wr".indexOf(key.charAt(this.name.length + 1)) >= 0;
		return isOfLine && sortable(parseInt(digits, 16)) === digits;
	}

	private waitFor(key: string, revision: number): void {
		this.stopWatch = watchKey(this.connection, key, revision + 1, () => {
			this.stopWatch();
			this.look(`${this.name}/`, false);
		});
	}

	/** Repeats a call until it is done or refused for good. Each call of a lock may happen twice. */
	private insist(verb: Verb, then: (answer: Call) => void): void {
		if (this.isOver) return;
		this.connection.call(verb, (reason, answer) => {
			if (this.isOver) return;
			if (reason === DONE) then(answer!);
			else if (!mayPass(reason)) this.fail(reason);
			// The store's own refusals are entries of the log, which wear the flash.
			else setTimeout(() => this.insist(verb, then), reason < NOT_LEADER ? RETRY_MS_MAX : RETRY_MS_MIN);
		});
	}

	private fail(reason: number): void {
		this.release();
		this.told(reason);
	}
}
