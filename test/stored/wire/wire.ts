/** The wire of today's code as lines. test/core/wire/vectors.txt has each kind of message; this has what they carry. */
import { Configuration, ROLE_VOTER } from "../../../core/configuration.ts";
import { PROFILE_F, PROFILE_L, PROFILE_M, PROFILE_S } from "../../../core/limits.ts";
import { firstFingerprint } from "../../../core/replica/format.ts";
import { sharedFingerprint } from "../../../core/state-machine.ts";
import { Store } from "../../../core/store/store.ts";
import * as problems from "../../../core/wire/problems.ts";
import * as records from "../../../core/wire/records.ts";
import { PEER_NAMES } from "../../../core/wire/status.ts";
import { STATUS_NAMES } from "../../../platform/node/client/status-columns.ts";
import { conversationLines, RECORDED_LEVEL } from "./conversation.ts";
import { sealedLines } from "./sealed.ts";

/** The tag of each frame between members depends on these. */
function fingerprintLines(): string[] {
	const first = new Configuration(3);
	first.level = RECORDED_LEVEL;
	for (const id of [1, 2, 3]) first.add(id, 1, ROLE_VOTER, 0x0a4d0000 + id, 4000);
	const store = new Store(PROFILE_S);
	const profiles = Object.entries({ F: PROFILE_F, L: PROFILE_L, M: PROFILE_M, S: PROFILE_S });
	return [
		`fingerprint of three members: ${firstFingerprint(first)}`,
		...profiles.map(([name, limits]) => `fingerprint of profile ${name}: ${sharedFingerprint(limits, store)}`),
	];
}

/** What a node says about itself is a row of numbers, each known only by its place. */
function columnLines(): string[] {
	const metrics = Object.entries(records).filter(([name]) => /^(METRIC|PROGRAM|RING)_|^ROW_COLUMNS$/.test(name));
	return [
		...STATUS_NAMES.map((name, column) => `column of a status: ${column} ${name}`),
		...PEER_NAMES.map((name, column) => `column of a peer: ${column} ${name}`),
		...metrics.map(([name, number]) => `records: ${name} ${number}`),
	];
}

function problemLines(): string[] {
	const states = Object.entries(problems).filter(([name]) => name.startsWith("MEMBER_"));
	return [
		...problems.PROBLEM_CODES.map((name, code) => `code of a problem: ${code} ${name}`),
		...states.map(([name, number]) => `problems: ${name} ${number}`),
	];
}

export function wireLines(): string[] {
	return [...conversationLines(), ...sealedLines(), ...fingerprintLines(), ...columnLines(), ...problemLines()];
}
