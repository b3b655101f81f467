/**
 * Configurations as text: `{1,2,3}` are three voters, `~4` is a learner, `!5` a witness, `!~6` a witness that does not
 * vote yet, `2.3` is node 2 in its third incarnation, `3+2` is voter 3 with priority 2. `{1,2,3|1,2,4}` is a joint
 * configuration whose outgoing half is the first one. A level other than the first or the highest follows the members.
 */
import assert from "node:assert/strict";
import {
	Configuration,
	ROLE_LEARNER,
	ROLE_NONE,
	ROLE_VOTER,
	ROLE_WITNESS,
	ROLE_WITNESS_LEARNER,
} from "../../../core/configuration.ts";
import { HIGHEST_LEVEL } from "../../../core/level.ts";
import { ENCODING } from "./encoding.ts";

/** More members than any test has. */
const PLACES = 20;
const SIGNS = ["", "", "~", "!", "!~"];

export function latin1(bytes: Uint8Array, offset: number, length: number): string {
	return Buffer.from(bytes.buffer, bytes.byteOffset + offset, length).toString("latin1");
}

export function configurationTextOf(configuration: Configuration): string {
	const half = (roles: Uint8Array) => {
		const names: string[] = [];
		for (let at = configuration.slotAfter(-1); at !== -1; at = configuration.slotAfter(at)) {
			if (roles[at] === ROLE_NONE) continue;
			const incarnation = configuration.incarnations[at] === 1 ? "" : `.${configuration.incarnations[at]}`;
			const priority = configuration.priorities[at] === 0 ? "" : `+${configuration.priorities[at]}`;
			names.push(`${SIGNS[roles[at]]}${configuration.ids[at]}${incarnation}${priority}`);
		}
		return names.join(",");
	};
	const left = configuration.isJoint() ? `${half(configuration.outgoingRoles)}|` : "";
	const level = ![1, HIGHEST_LEVEL].includes(configuration.level) ? ` at level ${configuration.level}` : "";
	return `{${left}${half(configuration.roles)}${level}}`;
}

/** By their bytes. The invariants read the same few configurations after each step. */
const TEXTS = new Map<string, string>();

/** Text of an encoded configuration. */
export function configurationText(bytes: Uint8Array, offset: number, length: number): string {
	const name = latin1(bytes, offset, length);
	const known = TEXTS.get(name);
	if (known !== undefined) return known;
	const configuration = new Configuration(PLACES);
	assert.ok(ENCODING.read(bytes, offset, length, configuration), "no configuration");
	const text = configurationTextOf(configuration);
	TEXTS.set(name, text);
	return text;
}

/** @param words members as above, not joint; the other settings are those of `like` */
export function configurationOf(words: string[], like: Configuration): Configuration {
	const members = words.map((word) => {
		const [name, priority] = word.replace(/^[~!]+/, "").split("+");
		const [id, incarnation] = name.split(".");
		const sign = SIGNS.indexOf(word.replace(/[\d.+]+$/, ""), 1);
		const role = [ROLE_NONE, ROLE_VOTER, ROLE_LEARNER, ROLE_WITNESS, ROLE_WITNESS_LEARNER][sign];
		return { id: Number(id), incarnation: Number(incarnation ?? 1), role, priority: Number(priority ?? 0) };
	});
	members.sort((a, b) => a.id - b.id || a.incarnation - b.incarnation);
	const configuration = new Configuration(Math.max(1, members.length));
	for (const { id, incarnation, priority, role } of members)
		configuration.add(id, incarnation, role, 0, 0, ROLE_NONE, priority);
	configuration.copyNumbers(like);
	return configuration;
}
