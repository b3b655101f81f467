/**
 * Scenarios are texts for people: a command at the start of a line, and indented below it what happened. Whole Raft
 * instances carry out the commands (cluster.ts). A text is its own expectation.
 *
 * The commands, with nodes by id and time in milliseconds:
 *
 *   cluster N [learners=N] [witnesses=N] [lease=MS] [quiet=MS] [level=L] [limit=value …]  begin; by default N voters
 *   elect N                      time passes until N campaigns; then all datagrams are delivered
 *   propose N TEXT …             proposes each text at N in one turn (x*700 is 700 times x)
 *   read N                       a linearizable read at N
 *   read-here N                  a linearizable read that N serves, whether it leads or not
 *   listen N                     a watch waits at N in this turn
 *   transfer N TARGET            N hands leadership over to TARGET, or to any member
 *   drain N | undrain N          N refuses leadership, or accepts it again
 *   deliver [COUNT]              the network delivers until it is empty
 *   time MS                      time passes without timers; tick N … runs the timers of N …, or of all nodes
 *   wait MS                      time passes in steps of a heartbeat, with timers and delivery
 *   hold|drop|twice A -> B [KIND]  from now on such datagrams wait, are lost or arrive twice; * is any node
 *   narrow A -> B BYTES          from now on datagrams with more bytes of entries or chunk are lost
 *   cut N … | M …                from now on all datagrams between the two groups are lost
 *   release [A -> B [KIND]]      the datagrams that wait enter the network, and the rule ends
 *   heal                         all rules end, and the datagrams that wait are lost
 *   join N [as ID.INCARNATION] [witness]  N is formatted to join a cluster, and starts
 *   change N [heard] [from=INDEX] [lease=MS] [level=L] MEMBER …  asks N for these members: 1 is a voter, ~4 a learner,
 *                                !5 a witness, !~6 a witness that learns, 5.2 the second incarnation of 5, 3+2 has
 *                                priority 2; with `heard`, running nodes answer N's question despite all rules
 *   build N LOWEST HIGHEST [BASE]  from now on N speaks these levels; level 2 adds a type of entry, new:TEXT
 *   write N hold|run|start|finish  the writes of N: not started, started and completed, only started, completed
 *   crash N [written]            power fails; with `written` the write in flight reaches the disk
 *   start N                      N starts from its disk
 *   rot N INDEX | mend N         entry INDEX rots on N's disk, or all its entries are repaired
 *   snapshot N [keep=COUNT]      N takes a snapshot, and keeps COUNT entries before it in its log
 *   send A -> B KIND COLUMN … [TERM:TEXT …]  a forged datagram, with entries; ? is a withheld command
 *   confirm A -> B TERM INDEX    B learns A's term and last index, as if A had answered its question
 *   show [N …]                   the state of the nodes
 *   expect WHAT N = VALUE        stop unless WHAT has this value: role, leader, term, vote, commit, applied, log,
 *                                state, members or copy
 *   quiet | loud                 stop or begin showing datagrams
 */
import assert from "node:assert/strict";
import { NOBODY } from "../../../core/configuration.ts";
import { ENTRY_COMMAND, ENTRY_WITHHELD } from "../../../core/entry.ts";
import * as events from "../../../core/events.ts";
import type { Limits } from "../../../core/limits.ts";
import { COLUMNS_MAX } from "../../../core/raft/data/messages.ts";
import { ENTRIES_BYTES_MAX } from "../../../core/raft/data/paths.ts";
import { PROBE, REPLICATE } from "../../../core/raft/data/progress.ts";
import { noteFaulty } from "../../../core/raft/faulty.ts";
import { drain } from "../../../core/raft/hand-over.ts";
import type { Raft } from "../../../core/raft/raft.ts";
import { transferLeadership } from "../../../core/raft/rules/transfer.ts";
import { isSingleCopy } from "../../../core/raft/rules/witness.ts";
import { DONE, reasonName } from "../../../core/reasons.ts";
import { Cluster } from "./cluster.ts";
import { configurationOf, configurationTextOf } from "./configurations.ts";
import { Fates, rule } from "./fates.ts";
import { hearVoters } from "./heard.ts";
import type { Member } from "./member.ts";
import type { Packet, Watcher } from "./watcher.ts";
import { WITHHELD } from "./withheld.ts";
import { eventText, packetText, ROLES } from "./words.ts";

const STATES = ["probe", "replicate", "snapshot"];

export class Scenario {
	/** All events of the nodes' traces, shown or not. */
	readonly events = new Set<number>();
	private cluster!: Cluster;
	private lines: string[] = [];
	private readonly fates = new Fates();
	private nextCall = 1;
	private isQuiet = false;

	/** Runs a scenario. @returns the text with the result below each command */
	run(text: string): string {
		const output: string[] = [];
		for (const line of text.split("\n")) {
			if (line.startsWith("\t")) continue;
			output.push(line);
			const command = line.replace(/#.*/, "").trim();
			if (command === "") continue;
			this.lines = [];
			try {
				this.command(command);
			} catch (error) {
				if (!(error instanceof Error) || error.name !== "AssertionFailed") throw error;
				this.lines.push(`stopped: ${error.message}`);
			}
			for (const told of this.lines) output.push(`\t${told}`);
		}
		return output.join("\n");
	}

	private command(line: string): void {
		const [verb, ...words] = line.split(/\s+/);
		switch (verb) {
			case "cluster":
				return this.begin(words);
			case "elect":
				return this.elect(this.member(words[0]));
			case "propose":
				return this.propose(this.member(words[0]), words.slice(1));
			case "read":
				return this.call(this.member(words[0]), (raft, call) => raft.read(call));
			case "read-here":
				return this.call(this.member(words[0]), (raft, call) => raft.readHere(call));
			case "listen":
				this.member(words[0]).raft.setTime(this.cluster.nowMs);
				this.member(words[0]).raft.awaitCommits();
				this.cluster.work(this.member(words[0]));
				return this.route();
			case "transfer": {
				const target = words[1] === "any" ? undefined : this.member(words[1]);
				return this.call(this.member(words[0]), (raft, call) => {
					const slot = target === undefined ? NOBODY : raft.slots.find(target.id, target.incarnation);
					return transferLeadership(raft, slot, call);
				});
			}
			case "drain":
			case "undrain":
				drain(this.member(words[0]).raft, verb === "drain");
				this.cluster.work(this.member(words[0]));
				return this.route();
			case "deliver":
				return this.deliver(words[0] === undefined ? Infinity : Number(words[0]));
			case "time":
				this.cluster.nowMs += Number(words[0]);
				return;
			case "tick":
				for (const member of this.some(words)) this.cluster.tick(member);
				return;
			case "wait":
				return this.wait(Number(words[0]));
			case "hold":
			case "drop":
			case "twice":
				return this.fates.add(verb, words);
			case "narrow":
				return this.fates.narrow(words);
			case "cut":
				return this.fates.cut(words);
			case "release":
				return this.fates.release(words, this.cluster.network);
			case "heal":
				return this.fates.heal();
			case "write":
				return this.write(this.member(words[0]), words[1]);
			case "crash":
				this.cluster.crash(this.member(words[0]), words[1] === "written");
				return;
			case "join":
				return this.join(words);
			case "change":
				return this.change(this.member(words[0]), words.slice(1));
			case "build":
				this.member(words[0]).speak(Number(words[1]), Number(words[2]), words[3] ? Number(words[3]) : undefined);
				return;
			case "start":
				this.cluster.start(this.member(words[0]));
				return this.route();
			case "rot":
			case "mend":
				noteFaulty(this.member(words[0]).raft, verb === "mend" ? Infinity : Number(words[1]));
				this.cluster.work(this.member(words[0]));
				return this.route();
			case "snapshot":
				this.cluster.takeSnapshot(this.member(words[0]), Number(words[1]?.replace("keep=", "") ?? 0));
				return;
			case "send":
				return this.sendOwn(words);
			case "confirm":
				return this.confirm(words);
			case "show":
				for (const member of this.some(words)) this.lines.push(this.show(member));
				return;
			case "expect":
				return this.expect(words);
			case "quiet":
			case "loud":
				this.isQuiet = verb === "quiet";
				return;
			default:
				throw new Error(`no such command: ${verb}`);
		}
	}

	private confirm([from, , to, term, index]: string[]): void {
		const { claims, slots } = this.member(to).raft;
		claims.confirm(slots.ids.indexOf(Number(from)), Number(term), Number(index));
	}

	private begin(words: string[]): void {
		const options = new Map(words.slice(1).map((word) => word.split("=") as [string, string]));
		const learners = Number(options.get("learners") ?? 0);
		const leaseMs = Number(options.get("lease") ?? 0);
		const witnesses = Number(options.get("witnesses") ?? 0);
		const quietAfterMs = Number(options.get("quiet") ?? 0);
		const level = Number(options.get("level") ?? 1);
		for (const name of ["learners", "witnesses", "lease", "quiet", "level"]) options.delete(name);
		const limits: Record<string, number> = {};
		for (const [name, value] of options) limits[name] = Number(value);
		const watcher: Watcher = {
			event: (member, event, a, b, c) => this.event(member, event, a, b, c),
			answered: (member, call, reason, index) => {
				const at = reason === DONE && index > 0 ? ` at ${index}` : "";
				this.lines.push(`${member.slot + 1} answers call ${call}: ${reasonName(reason)}${at}`);
			},
		};
		const numbers = { leaseMs, level, quietAfterMs };
		this.cluster = new Cluster(Number(words[0]), learners, limits as Partial<Limits>, 1, watcher, numbers, witnesses);
	}

	private elect(member: Member): void {
		this.cluster.nowMs += this.cluster.configuration.electionMsMax;
		this.cluster.tick(member);
		this.deliver(Infinity);
	}

	private propose(member: Member, texts: string[]): void {
		for (const shown of texts) {
			const [letter, count] = shown.split("*");
			const text = count === undefined ? shown : letter.repeat(Number(count));
			const call = this.nextCall++;
			const reason = this.cluster.propose(member, call, text);
			this.lines.push(`call ${call}: ${reason === DONE ? "accepted" : reasonName(reason)}`);
		}
		this.cluster.work(member);
		this.route();
	}

	private join(words: string[]): void {
		assert.equal(
			Number(words[0]),
			this.cluster.members.length + 1,
			"nodes are numbered in the order in which they join",
		);
		const [id, incarnation] = (words[1] === "as" ? words[2] : words[0]).split(".");
		this.cluster.join(Number(id), Number(incarnation ?? 1), words.at(-1) === "witness");
		this.route();
	}

	private change(member: Member, asked: string[]): void {
		const { configuration } = member.raft;
		const words = asked.filter((word) => word !== "heard");
		const from = words[0]?.startsWith("from=") ? Number(words[0].slice(5)) : configuration.index;
		const next = configurationOf(
			words.filter((word) => !word.includes("=")),
			configuration,
		);
		for (const word of words) if (word.startsWith("lease=")) next.leaseMs = Number(word.slice(6));
		for (const word of words) if (word.startsWith("level=")) next.level = Number(word.slice(6));
		const call = this.nextCall++;
		const reason = this.cluster.change(member, call, next, from);
		if (words.length < asked.length) this.hearAll(member.raft);
		this.lines.push(`call ${call}: ${reason === DONE ? "accepted" : reasonName(reason)}`);
		this.cluster.work(member);
		this.route();
	}

	/** All running nodes answer the leader's question whether the voters are alive. */
	private hearAll(raft: Raft): void {
		const { members } = this.cluster;
		hearVoters(raft, (slot) =>
			members.some((other) => other.running && raft.slots.find(other.id, other.incarnation) === slot),
		);
	}

	private call(member: Member, begin: (raft: Raft, call: number) => number): void {
		const call = this.nextCall++;
		const reason = this.cluster.call(member, call, begin);
		this.lines.push(`call ${call}: ${reason === DONE ? "accepted" : reasonName(reason)}`);
		this.cluster.work(member);
		this.route();
	}

	private deliver(count: number): void {
		this.route();
		for (let i = 0; i < count && this.cluster.network.length > 0; i++) {
			assert.ok(i < 20_000, "the network never gets empty");
			const packet = this.cluster.network.shift() as Packet;
			const lost = this.cluster.members[packet.to].running ? "" : " (node is down)";
			if (!this.isQuiet) this.lines.push(`${packetText(packet)}${lost}`);
			this.cluster.deliver(packet);
			this.route();
		}
	}

	private wait(ms: number): void {
		const step = this.cluster.configuration.heartbeatMs;
		for (let waited = 0; waited < ms; waited += step) {
			this.cluster.advance(step);
			this.deliver(Infinity);
		}
	}

	/** Applies the rules to the datagrams that were just sent. */
	private route(): void {
		this.fates.route(this.cluster.network, (fate, packet) => {
			if (!this.isQuiet) this.lines.push(`${fate}: ${packetText(packet)}`);
		});
	}

	private write(member: Member, how: string): void {
		member.holdWrites = how === "hold" || how === "finish";
		member.holdCompletion = how === "start";
		if (member.running) this.cluster.work(member);
		this.route();
	}

	private sendOwn(words: string[]): void {
		const { from, to, kind } = rule("hold", words);
		const fields = new Array<number>(COLUMNS_MAX).fill(0);
		const entries: number[] = [];
		fields[0] = kind;
		words.slice(4).forEach((word, i) => {
			const [term, text] = word.split(":");
			if (text === undefined) fields[i + 1] = Number(word);
			else if (text === WITHHELD) entries.push(ENTRY_WITHHELD, 0, 0, 0, Number(term), 0, 0, 0);
			else entries.push(ENTRY_COMMAND, 0, text.length, 0, Number(term), 0, 0, 0, ...Buffer.from(text));
		});
		const packet = { kind, from, to, fields, bytes: Uint8Array.from(entries) };
		this.lines.push(packetText(packet));
		this.cluster.deliver(packet);
		this.route();
	}

	/** @param id the node's number, in the order of its start */
	private member(id: string): Member {
		const member = this.cluster.members[Number(id) - 1];
		assert.ok(member !== undefined, `no node ${id}`);
		return member;
	}

	private some(words: string[]): Member[] {
		return words.length === 0 ? this.cluster.members : words.map((id) => this.member(id));
	}

	private show(member: Member): string {
		const { raft } = member;
		if (!member.running)
			return `${member.slot + 1} is down; its disk has term ${member.term} vote ${member.votedFor + 1}`;
		const known = `term ${raft.term} leader ${member.nameAt(raft.leader)} commit ${raft.commitIndex} applied ${raft.appliedIndex}`;
		const base = raft.log.baseIndex > 0 ? `after ${raft.log.baseIndex}/${raft.log.termAt(raft.log.baseIndex)} ` : "";
		const peers: string[] = [];
		if (raft.leader === raft.self) {
			for (let slot = 0; slot < raft.slots.count; slot++) {
				if (raft.peerKind[slot] === 0) continue;
				const { progress } = raft;
				const state = progress.state[slot];
				assert.ok(state === PROBE || state === REPLICATE || STATES[state] === "snapshot");
				const paused = progress.paused[slot] === 1 ? " paused" : "";
				const { bytes, unanswered } = progress.paths;
				const kept = bytes[slot] < ENTRIES_BYTES_MAX ? ` limited to ${bytes[slot]} bytes` : "";
				const deaf = unanswered[slot] > 1 ? ` takes no entries for ${unanswered[slot]} heartbeats` : "";
				peers.push(
					`${member.nameAt(slot)} ${STATES[state]} match ${progress.match[slot]} next ${progress.next[slot]}${paused}${kept}${deaf}`,
				);
			}
		}
		const { configuration } = raft;
		const force = configuration.index === 0 ? "" : ` uses ${configuration.index} ${configurationTextOf(configuration)}`;
		const told = peers.length === 0 ? "" : ` peers: ${peers.join(", ")}`;
		return `${member.slot + 1} ${ROLES[raft.role]} ${known}${force} log ${base}[${member.logText()}]${told}`;
	}

	private expect(words: string[]): void {
		const [what, id, equals, ...value] = words;
		assert.equal(equals, "=");
		const member = this.member(id);
		const { raft } = member;
		const found: Record<string, () => string> = {
			role: () => ROLES[raft.role],
			leader: () => member.nameAt(raft.leader),
			term: () => String(raft.term),
			vote: () => member.nameAt(raft.votedFor),
			members: () => configurationTextOf(raft.configuration),
			commit: () => String(raft.commitIndex),
			applied: () => String(raft.appliedIndex),
			durable: () => String(raft.persistence.durableIndex),
			log: () => member.logText(),
			state: () => member.state.join(" "),
			copy: () => (isSingleCopy(raft) ? "single" : "several"),
		};
		assert.equal(found[what](), value.join(" "), `${words.join(" ")}, but it is ${found[what]()}`);
		this.lines.push("holds");
	}

	private event(member: Member, event: number, a: number, b: number, c: number): void {
		this.events.add(event);
		const who = (slot: number) => member.nameAt(slot);
		// A node has no names for its peers yet while its constructor runs.
		if (member.raft === undefined) return;
		const told = eventText(who, configurationTextOf(member.raft.configuration), event, a, b, c);
		if (told !== "" && !(this.isQuiet && event !== events.EVENT_LEADER && event !== events.EVENT_PATH))
			this.lines.push(`${member.slot + 1} ${told}`);
	}
}
