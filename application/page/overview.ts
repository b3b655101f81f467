/**
 * Answers the requests of the web page that the boards serve (protocol.ts). The page can read and write only the keys
 * that the program declares as entities (docs/page.md).
 */

import { bytesOf } from "../../core/client/recipes/names.ts";
import { TRANSACTION } from "../../core/command.ts";
import { TARGET_LEASE, TARGET_VALUE } from "../../core/program.ts";
import { DONE } from "../../core/reasons.ts";
import { dottedAddress } from "../../core/text/address-check.ts";
import { type Problem, THE_SITE } from "../../core/wire/problems.ts";
import type { View } from "../access/view.ts";
import { Draft } from "../calls/transaction.ts";
import type { Campaign } from "../job/campaign.ts";
import { etcdWaiterAhead, firstWaiter } from "../job/waiters.ts";
import { addressOf, memberIdsOf } from "../member/roster.ts";
import { ProblemList, type Reminders } from "../problems/list.ts";
import { frontFor, leaseOf, recordOf } from "../record/value.ts";
import { keyFrom, textOf, valueFrom } from "../runtime/data.ts";
import { ClusterError } from "../runtime/errors.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { checkCommand, completed, type Entity, ETCD_LABEL, isSensor, namesBoards, recordedJob } from "./entity.ts";
import { Gate, noMajority, PageRequest, type Pass, type Waiting } from "./gate.ts";
import { type HttpRequest, headOf, jsonOf, Refusal } from "./http.ts";
import { LINKS_KEY } from "./protocol.ts";
import type { Reply, Site } from "./server.ts";

/**
 * The content of an entities file (docs/page.md). It declares how each store key is shown, for example as a switch
 * or a sensor. The optional entry `boards` has the boards' names.
 */
export type Entities = Readonly<Record<string, Readonly<Record<string, unknown>>>>;

type Row = Entity & { value: string | undefined; front: number | "" | undefined; holder: string | undefined };

/** A user's change is refused if the state that the page showed to the user is older than this. */
const CHANGE_MS = 12_000;
const WRITE_MS = 5000;
/** How long a state waits for the leader's word of the other boards. Without it, the page shows the rest. */
const WORD_MS = 2000;
/**
 * How many problems or entities go into one chunk of a reply. More would block the board for too long at a time, and
 * fewer would make the reply slow.
 */
const ROWS = 6;

/** @returns the label of the first in the job's queue, which holds the job */
function holderOf(view: View, job: string): string | undefined {
	const name = bytesOf(job);
	const front = firstWaiter(view, name);
	const client = front && etcdWaiterAhead(view, name, front.createRevision);
	return client ? textOf(client.value) || ETCD_LABEL : front && textOf(front.value);
}

/** @returns the rows as a fragment of a JSON array. `at` is the index of the first row in that array */
function pieceOf(rows: readonly object[], at: number): string {
	return (at > 0 ? "," : "") + rows.map((row) => jsonOf(row)).join();
}

function marked(problems: readonly Problem[], seen: Reminders["acknowledged"] | undefined): readonly Problem[] {
	return seen?.size ? problems.map((one) => ({ ...one, seenUptimeMs: seen.get(one) })) : problems;
}

function checkWriter({ mayWrite }: Pass): void {
	if (!mayWrite) throw new Refusal(403, "This link changes no value. Open the first link of `balsa page`.");
}

export class Overview implements Site {
	private readonly runtime: Runtime;
	private readonly name: string;
	/**
	 * The declarations of the page's controls and sensors, by store key. They stay in flash: to save RAM, defaults are
	 * filled in only while a declaration is used.
	 */
	private readonly entities: Entities;
	private readonly keys: readonly string[];
	private readonly gate: Gate;
	private readonly list: ProblemList;
	private write: PageRequest | undefined = undefined;
	/** When the last press of a button on the page reached this board. */
	declare private pressedMs?: number;

	constructor(runtime: Runtime, name: string, entities: Entities) {
		this.runtime = runtime;
		this.name = name;
		this.entities = entities;
		this.keys = Object.keys(entities).filter((key) => !namesBoards(key, entities[key]));
		for (const key of this.keys) this.check(key);
		this.gate = new Gate(runtime);
		this.list = ProblemList.follow(runtime);
	}

	/**
	 * Validates an entity's declaration, but only the fields that the board relies on. The other rules of
	 * docs/page.md are checked only when the program runs in a test.
	 */
	private check(key: string): void {
		keyFrom(key, this.runtime.host.limits);
		const { job = "", options, type } = this.entities[key] ?? {};
		const isKnown = ["switch", "number", "sensor", "binary_sensor", "output", "button"].includes(type as string);
		if (typeof job !== "string" || !(isKnown || (type === "select" && Array.isArray(options))))
			throw new TypeError(`the entity ${key} has a wrong type, job or list of options; see docs/page.md`);
	}

	/** The keys that a person can change. */
	get controls(): string[] {
		return this.keys.filter((key) => !isSensor(this.entities[key] as Entity));
	}

	/** The members' IP addresses. They are sent without checking the access token, because mDNS publishes them anyway. */
	get addresses(): string[] {
		const { host } = this.runtime;
		return memberIdsOf(host).flatMap((id) => (addressOf(host, id) > 0 ? dottedAddress(addressOf(host, id)) : []));
	}

	private entity(key: string): Entity {
		return completed(key, this.entities[key]) as Entity;
	}

	*answer({ fields, route }: HttpRequest): Reply {
		if (route === "GET /") {
			yield headOf(200, "text/html", "content-encoding: gzip\r\n");
			yield null;
		} else if (route === "GET /state") {
			// This code is inline, because moving it into its own generator would take 650 more bytes of the machine stack.
			try {
				yield* this.state(this.runtime.nowMs, yield* this.gate.admit(fields["token"]));
			} catch (error) {
				if ((error as Refusal).status !== 503 || !this.gate.admitsAlone(fields["token"])) throw error;
				yield* this.loneState();
			}
		} else if (route === "POST /control") {
			yield* this.control(yield* this.gate.admit(fields["token"]), fields);
			yield headOf(200, "text/plain");
		} else if (route === "POST /seen") {
			yield* this.endReminders(yield* this.gate.admit(fields["token"]), fields);
			yield headOf(200, "text/plain");
		} else throw new Refusal(404, "There is no such page.");
	}

	turn(nowMs: number): void {
		this.gate.turn(nowMs);
	}

	private boardName(id: number): unknown {
		return this.keys.includes("boards") ? undefined : this.entities["boards"]?.[id];
	}

	private get members(): object[] {
		const { host } = this.runtime;
		return memberIdsOf(host).map((id) => {
			const address = addressOf(host, id);
			return { id, name: this.boardName(id), address: address > 0 ? dottedAddress(address) : "" };
		});
	}

	private *loneState(): Reply {
		const { activities, host } = this.runtime;
		const problems = (this.list.problems ?? []).filter(({ board }) => board === host.id || board === THE_SITE);
		const jobs = (activities as Campaign[])
			.filter((job) => job.startedMs > 0 && job.name)
			.map((job) => this.jobRow(job));
		const board = { id: host.id, name: this.boardName(host.id) };
		const start = jsonOf({ board, members: this.members, jobs }).slice(0, -1);
		yield `${headOf(503, "application/json", `balsa-members: ${this.addresses}\r\n`)}${start},"problems":[`;
		for (let at = 0; at < problems.length; at += ROWS) yield pieceOf(problems.slice(at, at + ROWS), at);
		yield "]}";
	}

	private jobRow(job: Campaign): object {
		const name = textOf(job.name);
		const key = this.keys.find((one) => (this.entities[one]["job"] ?? recordedJob(this.entity(one))) === name);
		const outputs = job.outputs?.all.map(({ isOn, pin }) => ({ pin, isOn })) ?? [];
		return { name, title: key && this.entity(key).name, outputs };
	}

	/** @param askedMs when the request has arrived */
	private *state(askedMs: number, { mayWrite }: Pass): Reply {
		const { list, runtime } = this;
		for (const endMs = runtime.nowMs + WORD_MS; !list.refresh() && runtime.nowMs < endMs;) yield;
		const waitedMs = list.refresh() ? runtime.nowMs - askedMs : undefined;
		while (list.reminders?.catchUp() === false) yield;
		const { events, problems, reminders, unheard } = list;
		if (problems === undefined) throw noMajority();
		const start = jsonOf({
			name: this.name,
			uptimeMs: runtime.nowMs,
			mayWrite,
			members: this.members,
			unheard,
			waitedMs,
			isSettling: list.isSettling || undefined,
			reminds: reminders?.areOn || undefined,
			hasLateEvents: events?.isBehind || undefined,
		}).slice(0, -1);
		const seen = reminders?.acknowledged;
		yield `${headOf(200, "application/json")}${start},"problems":[`;
		for (let at = 0; at < problems.length; at += ROWS) yield pieceOf(marked(problems.slice(at, at + ROWS), seen), at);
		yield `],${events ? `"events":${jsonOf(events.text)},` : ""}"entities":[`;
		for (let at = 0; at < this.keys.length; at += ROWS) {
			const view = runtime.side.local();
			// If this board's copy of the store has become unreadable, stop midway. The browser discards a truncated reply.
			if (view === undefined) return;
			const rows: Row[] = [];
			for (const key of this.keys.slice(at, at + ROWS))
				rows.push(this.row(view, this.entity(key), rows[rows.length - 1]));
			yield pieceOf(rows, at);
		}
		yield "]}";
	}

	/** @param before the previous row, which often has the same job, and so spares a search of its queue */
	private row(view: View, entity: Entity, before: Row | undefined): Row {
		const entry = view.get(bytesOf(entity.key));
		const value = entry ? textOf(entry.value) : entity.default?.toString();
		const job = recordedJob(entity);
		const front = job && frontFor(leaseOf(recordOf(value)), view, firstWaiter(view, bytesOf(job))?.createRevision ?? 0);
		const held = entity.job ?? job;
		return { ...entity, value, front, holder: held && (held === before?.job ? before.holder : holderOf(view, held)) };
	}

	/**
	 * Computes the time left to apply a change made on the web page, which expires CHANGE_MS after the page's refresh.
	 * @param seen the board's uptime when it sent the values that the user saw
	 * @throws Refusal if the change has expired
	 */
	private leftMs(seen: string | undefined): number {
		const leftMs = Number(seen) + CHANGE_MS - this.runtime.nowMs;
		if (!(leftMs > 0 && leftMs <= CHANGE_MS)) throw new Refusal(409, "the change came too late; try again");
		return leftMs;
	}

	private *endReminders(pass: Pass, { seen }: HttpRequest["fields"]): Waiting<void> {
		const { reminders } = this.list;
		checkWriter(pass);
		const endMs = this.runtime.nowMs + Math.min(this.leftMs(seen), WRITE_MS);
		reminders?.end(Number(seen));
		for (; reminders?.areShared === false; yield)
			if (this.runtime.nowMs >= endMs) throw new Refusal(409, "the other boards may still remind you");
	}

	/**
	 * Writes a value that a user has set on the page. Only one such write is under way at a time, so the program's own
	 * writes get their turns in between.
	 */
	private *control(pass: Pass, { key = "", seen, value = "" }: HttpRequest["fields"]): Waiting<void> {
		const { runtime } = this;
		checkWriter(pass);
		if (!this.keys.includes(key)) throw new Refusal(409, "the program has no such entity");
		const program = this.change(key, value, pass.salt);
		if (this.entities[key]["type"] === "button") this.admitPress(Number(seen));
		while (this.write !== undefined && this.write.reason === undefined) yield;
		const write = new PageRequest(runtime, Math.min(this.leftMs(seen), WRITE_MS), (client, call) => {
			// The program's own writes share this client.
			client.writesForPerson = true;
			const reason = client.write(call, TRANSACTION, 0, program, 0, program.length, program, 0, 0);
			client.writesForPerson = false;
			return reason;
		});
		this.write = write;
		// Reply only once this board's copy has the write, so that the page's next refresh shows the new value.
		while (write.reason === undefined || (write.reason === DONE && runtime.side.isBehind(write.revision))) yield;
		if (write.reason !== DONE) throw new Refusal(409, new ClusterError(write.reason, "the change").message);
		if (!write.holds) throw new Refusal(409, "a board owns this key, or the link was just revoked");
		this.list.events?.noteChange(key, value);
	}

	/**
	 * Refuses a button press unless the page was refreshed after the last press, because a browser may repeat a request
	 * by itself.
	 */
	private admitPress(seenMs: number): void {
		if (seenMs <= (this.pressedMs ?? 0)) throw new Refusal(409, "a button was pressed just now");
		this.pressedMs = this.runtime.nowMs;
	}

	/**
	 * @returns the transaction that writes a value set on the web page. It fails for a key with a lease, because a put
	 * would make that key permanent
	 */
	private change(key: string, value: string, salt: Uint8Array): Uint8Array {
		const { limits } = this.runtime.host;
		try {
			checkCommand(this.entity(key), value);
			const bytes = bytesOf(key);
			const draft = new Draft(limits).expect(bytesOf(LINKS_KEY), TARGET_VALUE, salt).expect(bytes, TARGET_LEASE, 0);
			// If the program has failed, rewrite LINKS_KEY with the same value. Its new revision tells the boards that a
			// person made this change, so they retry the program sooner (changes.ts).
			if (this.list.problems?.some(({ code }) => code === "PROGRAM_LEFT_OUT" || code === "PROGRAM_CRASHED"))
				draft.set(bytesOf(LINKS_KEY), salt);
			return new Uint8Array(draft.set(bytes, valueFrom(value, limits)).program);
		} catch (error) {
			throw new Refusal(409, (error as Error).message);
		}
	}

	close(): void {
		this.list.unfollow();
	}
}
