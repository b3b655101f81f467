/** Examples for facade.test.ts, which must find the marked lines and no others. Nothing runs this code. */
import { copy } from "../../../core/bytes.ts";
import { Configuration } from "../../../core/configuration.ts";
import type { Message } from "../../../core/raft/data/messages.ts";
import type { Progress } from "../../../core/raft/data/progress.ts";
import type { Raft } from "../../../core/raft/raft.ts";
import { wakeGroup as wake } from "../../../core/raft/rules/quiescence.ts";
import { hearsLeader } from "../../../core/raft/rules/timers.ts";

export class Trespasser {
	private readonly members: Configuration;

	constructor(node: Raft) {
		this.members = node.configuration;
	}

	changes(node: Raft, peers: Progress): void {
		const alias = node;
		const { match: matches } = node.progress;
		const { configuration } = node;
		alias.appliedIndex = 1; // trespass
		node.claims.asks |= 1; // trespass
		matches[0]++; // trespass
		matches.fill(0); // trespass
		peers.match[0] = 1; // trespass
		configuration.ids[0] = 1; // trespass
		this.members.leaseMs = 1; // trespass
		this.members.clear(); // trespass
		node.log.compact(1); // trespass
		wake(node); // trespass
		copy(node.log.bytes, 0, new Uint8Array(1), 0, 1); // trespass
		clear(configuration); // trespass
	}

	reads(node: Raft, message: Message): void {
		const own = new Configuration(1);
		let { term } = node;
		term++;
		own.copyFrom(node.configuration);
		clear(own);
		message.sender = node.log.termAt(term);
		copy(own.ids, 0, node.log.bytes, 0, 1);
		if (hearsLeader(node)) node.applied(1);
	}
}

function clear(configuration: Configuration): void {
	configuration.clear();
}
