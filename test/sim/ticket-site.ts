/**
 * Members that hand out tickets with `defineMachine`. The history has each draw as a put of the drawer's name to one key,
 * and the ticket in the answer's bytes as that key's version. So the simulator's checker judges the answers.
 */
import assert from "node:assert/strict";
import type { Call } from "../../core/client/call.ts";
import { defineMachine } from "../../core/define-machine.ts";
import { DONE } from "../../core/reasons.ts";
import { DescribedMachine } from "../../core/replica/described-machine.ts";
import { NOTHING } from "../../sim/history/history.ts";
import { NAME_BYTES } from "./tally.ts";
import { type SiteOptions, TallySite } from "./tally-site.ts";

/** Takes the commands of a `Tally`. It answers with the ticket, and at the end of its 16 bytes with the drawer's name. */
export function draw(state: DataView, command: DataView, answer: DataView): number {
	if (command.getUint8(NAME_BYTES) !== DONE) return command.getUint8(NAME_BYTES);
	const ticket = state.getUint32(0) + 1;
	state.setUint32(0, ticket);
	state.setUint32(4 + 4 * (ticket % 749), command.getUint32(0));
	answer.setUint32(0, ticket);
	answer.setUint32(12, command.getUint32(0));
	return DONE;
}

export const DISPENSER = defineMachine({ kind: 7, stateBytes: 3000, commandBytes: 8, answerBytes: 16, apply: draw });

export class TicketSite extends TallySite {
	/** By number of the call. */
	readonly tickets = new Map<number, number>();

	constructor(options: SiteOptions = {}) {
		super({ machine: () => DISPENSER, ...options });
	}

	protected override record(call: Call): void {
		if (call.reason !== DONE) return super.record(call);
		const answer = new DataView(call.answer.slice(call.answerOffset, call.answerOffset + call.answerLength).buffer);
		const ticket = answer.getUint32(0);
		this.tickets.set(call.call, ticket);
		const key = { found: answer.getUint32(12) === call.call, createRevision: 1, modRevision: ticket, version: ticket };
		this.history.end(call.call, DONE, this.world.nowMs, { ...NOTHING, ...key, revision: call.revision });
	}

	/** As `converge`. @returns that state */
	dispenser(): DescribedMachine {
		this.converge();
		const machine = this.leader.replica?.member?.machine;
		assert.ok(machine instanceof DescribedMachine);
		return machine;
	}
}
