/** A real client, and the program that calls it. The search fires the client's timers, in any order. */
import { type Call, DUE, FREE, RESTING, WAITING } from "../../../core/client/call.ts";
import { Client } from "../../../core/client/client.ts";
import { onDeadline, onSilence } from "../../../core/client/retry-policy.ts";
import { DONE, OUTCOME_UNKNOWN } from "../../../core/reasons.ts";
import { OPERATION_REGISTER } from "../../../core/wire/client-messages.ts";
import { CLUSTER_ID } from "./member.ts";
import { type Datagram, Datagrams, type Input, type Subject } from "./party.ts";
import { type CallRecord, valueOfPut } from "./promises.ts";
import type { SessionBounds } from "./scopes.ts";

export interface CallerFacts {
	readonly calls: readonly CallRecord[];
	/** Every request so far. Each can arrive at any time, and any number of times. */
	readonly sent: readonly Datagram[];
	/** The numbers of the requests that are under way. */
	readonly awaited: readonly number[];
}

const KEY = Uint8Array.of(0x6b);
/** After this time, a client no longer trusts that its session is open. */
const PAUSE_MS = 1000;

export class Caller implements Subject<CallerFacts> {
	/** What can happen without a datagram. */
	readonly inputs: Input[] = [];
	private calls: readonly CallRecord[] = [];
	private sent: readonly Datagram[] = [];
	private readonly client: Client;
	private readonly index: number;
	private readonly name: string;
	private readonly requests = new Datagrams();
	private readonly arrivals: Input[] = [];

	constructor(index: number, { clients, delays, members, window }: SessionBounds) {
		this.index = index;
		this.name = `client ${index + 1}`;
		const limits = { members, writes: window, window, reads: 1, requestBytes: 2 };
		this.client = new Client(limits, CLUSTER_ID, CLUSTER_ID, index + 1, 0, 1);
		for (let id = 1; id <= members; id++) this.client.members.set(id, id, 1);
		this.client.leader.seen(0, 1);
		for (const [number, verbs] of clients[index].split(" ").entries()) {
			for (const verb of verbs.split("|")) {
				this.allow(`calls ${verb} ${number + 1}`, () => this.begin(number, verb, 0));
				if (verb === "put") this.allow(`pauses, and calls put ${number + 1}`, () => this.begin(number, verb, PAUSE_MS));
			}
			this.allow(`reaches the deadline of call ${number + 1}`, () => this.fire(number, onDeadline));
			if (delays) this.allow(`repeats call ${number + 1}`, () => this.fire(number, onSilence));
		}
	}

	private allow(words: string, run: () => boolean): void {
		this.inputs.push({ words: `${this.name} ${words}`, run });
	}

	arrival({ bytes, number, words }: Datagram): Input {
		this.arrivals[number] ??= {
			words: `${this.name} gets ${words}`,
			run: () => {
				this.client.receive(bytes, bytes.length);
				return this.drain();
			},
		};
		return this.arrivals[number];
	}

	private begin(number: number, verb: string, pauseMs: number): boolean {
		const { client } = this;
		if (number !== this.calls.length) return false;
		client.attempts.nowMs += pauseMs;
		this.calls = [...this.calls, { verb, outcome: "open" }];
		if (verb === "leave") return this.leave();
		const value = Uint8Array.of(valueOfPut(this.index, number));
		if (verb === "put") return client.put(number, KEY, 0, 1, value, 0, 1) === DONE && this.drain();
		return (verb === "close" ? client.close(number) : client.register(number)) === DONE && this.drain();
	}

	/** Gives the session up without a CLOSE, as a board does that expects an eviction. */
	private leave(): boolean {
		this.client.attempts.session.gone();
		return this.open().length === 0;
	}

	private fire(number: number, timer: typeof onDeadline): boolean {
		const call = this.open().find((each) => each.call === number);
		if (call === undefined) return false;
		// A call that ends before its command is sent leaves only a registration behind, as any other call does.
		if (timer === onSilence ? call.phase !== WAITING : call.sequence === 0) return false;
		timer(this.client.attempts, call);
		return this.drain();
	}

	private open(): Call[] {
		return this.client.attempts.calls.filter(({ phase }) => phase !== FREE).sort((a, b) => a.call - b.call);
	}

	private drain(): true {
		const { client } = this;
		for (const call of this.open()) {
			// Backoffs only delay a request, which the network can do too.
			if (call.phase === RESTING) call.phase = DUE;
			call.hops = call.silent = call.silences = 0;
		}
		for (let call = client.attempts.nextDue(); call !== null; call = client.attempts.nextDue()) this.send(call);
		for (let call = client.nextAnswer(); call !== null; call = client.nextAnswer()) {
			const { call: number, reason } = call;
			const outcome = reason === DONE ? "done" : reason === OUTCOME_UNKNOWN ? "unknown" : "refused";
			this.calls = this.calls.map((each, at) => (at === number ? { ...each, outcome } : each));
		}
		return true;
	}

	private send(call: Call): void {
		const { client, index, name } = this;
		client.nextDatagram();
		const datagram = this.requests.of(client.datagram, client.datagramLength, () => {
			const { verb } = this.calls[call.call];
			const how = `${client.attempts.session.offer === 0 ? "session" : "offer"} ${call.session}`;
			const command = `${verb === "put" ? `put ${call.call + 1}` : verb} (${how}, sequence ${call.sequence})`;
			const words = `request ${call.request} of ${name}, ${call.operation === OPERATION_REGISTER ? "a registration" : command}`;
			const loads = call.operation === OPERATION_REGISTER ? 3 : client.attempts.session.offer === 0 ? 1 : 2;
			return { client: index, member: client.sendAddress, request: call.request, loads, words };
		});
		if (!this.sent.includes(datagram)) this.sent = [...this.sent, datagram].sort((a, b) => a.number - b.number);
	}

	ignored(): object[] {
		return [this.inputs, this.requests, this.arrivals, this.client.datagrams, this.client.datagram];
	}

	key(): string {
		const { attempts, leader } = this.client;
		const { nowMs, session } = attempts;
		return JSON.stringify([
			Object.values({ ...session, usedMs: Math.min(nowMs - session["usedMs"], PAUSE_MS) }),
			[attempts["request"], attempts["width"]],
			this.client.members.count > 1 || attempts["window"] > 1 ? [leader.place, leader.term] : 0,
			this.open().map((call) => [
				[call.phase, call.operation, call.session, call.sequence, call.flags],
				call.isUnderWay() && [call.request, call.target],
			]),
			this.calls.map(({ outcome, verb }) => verb[0] + outcome[0]),
			this.sent.map(({ number }) => number),
		]);
	}

	facts(): CallerFacts {
		const awaited = this.open().flatMap((call) => (call.isUnderWay() ? [call.request] : []));
		return { calls: this.calls, sent: this.sent, awaited };
	}
}
