/** Watches a running cluster: asks each member for its status regularly, and records events. */
import { UNREACHABLE } from "../../../core/reasons.ts";
import { refusal } from "../../../platform/node/client/answers.ts";
import { BalsaClient, type StatusAnswer } from "../../../platform/node/client/client.ts";
import { applicationText } from "../../emulator/application-lines.ts";
import type { Cluster } from "../../emulator/cluster.ts";
import { keyOf } from "../../emulator/cluster-key.ts";
import { pause } from "../../emulator/expect.ts";
import type { Member } from "../../emulator/member.ts";
import type { MemberState } from "../../emulator/state.ts";
import { inert } from "../../terminal/terminal-text.ts";
import { inPlainWords } from "./plain-words.ts";
import type { MemberView } from "./screen.ts";

const ASK_EACH_MS = 500;
const ANSWER_MS = 1500;
const EVENTS_MAX = 100;

/** A board reports its boot itself, so "running" needs no text. */
const STATE_EVENTS: { readonly [state in MemberState]?: string } = Object.freeze({
	off: "has no power",
	paused: "is paused: its process stands still, time goes on",
	frozen: "is frozen: its clock stands still",
	host: "is a process of the host now",
});

const NOT_ASKED: StatusAnswer = Object.freeze(refusal(UNREACHABLE));

export class Watch {
	/** Lines with the time of day; the last one is the newest, and the oldest are dropped. */
	readonly events: string[] = [];
	/** Called after each event and each answer. */
	onEvent: (line: string) => void = () => {};
	onChange: () => void = () => {};
	readonly #answers = new Map<number, StatusAnswer>();
	readonly #lastTold = new Map<number, string>();
	readonly #states = new Map<number, MemberState>();
	readonly #offline = new Set<number>();
	#cluster: Cluster | undefined;
	#client: BalsaClient | undefined;

	/** Takes the lines of `ClusterOptions.say`. */
	hear(id: number, text: string, console: boolean): void {
		const own = console ? applicationText(text) : undefined;
		if (own !== undefined) return this.#add(`board ${id}: ${own}`);
		if (text === "left the network") this.#offline.add(id);
		// Each boot joins the network, so only a return is worth a line.
		if (text.startsWith("joined the network") && this.#offline.delete(id))
			return this.#tell(id, `${id} joined the network`);
		const words = console ? inPlainWords(text) : `: ${text}`;
		if (words !== undefined) this.#tell(id, `${id}${console ? " " : ""}${words}`);
	}

	/** Begins to ask the members for their statuses. */
	async begin(cluster: Cluster): Promise<void> {
		this.#cluster = cluster;
		const state = cluster.state();
		const { clusterHigh, clusterLow, members } = state;
		this.#client = await BalsaClient.open({ clusterHigh, clusterLow, members, ...keyOf(state) });
		for (const member of cluster.members) this.#meet(member);
	}

	#meet(member: Member): void {
		const { id } = member.record;
		this.#client?.learn(member.record);
		this.#states.set(id, member.state);
		void this.#askForEver(id);
	}

	/** Reports changes of the members' states since its last call. */
	look(): void {
		const members = this.#cluster?.members ?? [];
		for (const id of this.#states.keys()) {
			if (members.some((member) => member.record.id === id)) continue;
			this.#states.delete(id);
			this.#answers.delete(id);
			this.#tell(id, `${id} was removed`);
		}
		for (const member of members) {
			const { id } = member.record;
			if (!this.#states.has(id)) {
				this.#meet(member);
				this.#tell(id, `${id} waits to be added as a member`);
			}
			const before = this.#states.get(id);
			if (before === member.state) continue;
			this.#states.set(id, member.state);
			const words = STATE_EVENTS[member.state] ?? (before === "off" ? undefined : "goes on");
			if (words !== undefined) this.#tell(id, `${id} ${words}`);
		}
	}

	get members(): readonly MemberView[] {
		return (this.#cluster?.members ?? []).map((member) => {
			const { address, id, port } = member.record;
			const isAsked = member.state === "running" || member.state === "host";
			const answer = isAsked ? (this.#answers.get(id) ?? NOT_ASKED) : NOT_ASKED;
			return { id, address, port, state: member.state, answer, output: member.output };
		});
	}

	end(): void {
		const client = this.#client;
		this.#client = undefined;
		client?.destroy();
	}

	async #askForEver(id: number): Promise<void> {
		while (this.#client !== undefined && this.#states.has(id)) {
			const state = this.#states.get(id);
			if (state === "running" || state === "host") {
				this.#answers.set(id, await this.#client.status(id, ANSWER_MS));
				this.onChange();
			} else this.#answers.delete(id);
			await pause(ASK_EACH_MS);
		}
	}

	#tell(id: number, text: string): void {
		// An isolated member repeats its question again and again.
		if (this.#lastTold.get(id) === text) return;
		this.#lastTold.set(id, text);
		this.#add(text);
	}

	#add(text: string): void {
		const line = `${timeOfDay()}  ${inert(text)}`;
		this.events.push(line);
		if (this.events.length > EVENTS_MAX) this.events.shift();
		this.onEvent(line);
		this.onChange();
	}
}

export function timeOfDay(): string {
	return new Date().toTimeString().slice(0, 8);
}
