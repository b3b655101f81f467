/** Reads the file of `--entities` as editors save it, and names the line of each mistake. */
import { existsSync } from "node:fs";
// The package's main file hides its imports from the bundler.
import { getNodeValue, type Node, type ParseError, parseTree, printParseErrorCode } from "jsonc-parser";
import { namesBoards } from "../../application/page/entity.ts";
import type { Warn } from "../../platform/node/drivers/names.ts";
import { projectAround } from "../emulator/project.ts";
import { readText } from "../system/text-file.ts";
import { usage } from "../terminal/exit.ts";
import { boardOf, entityOf, type Mistake } from "./entities.ts";
import { type Declaration, visible } from "./model.ts";

const PROJECT_ENTITIES = "entities.json";

type Field = readonly [name: Node, value: Node];

function fieldsOf({ children = [], type }: Node): Field[] {
	return type === "object" ? children.map(({ children: [name, value] = [] }) => [name, value]) : [];
}

function isBoardsField([name, value]: Field): boolean {
	return namesBoards(name.value, getNodeValue(value));
}

/** @returns by offset: the number of the line */
function linesOf(text: string): Uint32Array {
	const lines = new Uint32Array(text.length + 1);
	let [start, line] = [0, 1];
	for (const { index } of text.matchAll(/\r\n?|\n/g)) {
		lines.fill(line++, start, index);
		start = index;
	}
	return lines.fill(line, start);
}

function entitiesIn(text: string, prefix: string, warn: Warn): Declaration[] {
	const lines = linesOf(text);
	const lineOf = ({ offset }: Node | ParseError) => `line ${lines[offset]}`;
	const errors: ParseError[] = [];
	const root = parseTree(text, errors, { allowTrailingComma: true });
	if (errors.length > 0) {
		const words = printParseErrorCode(errors[0].error).replace(/\B[A-Z]/g, " $&");
		throw new Error(`${lineOf(errors[0])}: it is not JSON: ${words.toLowerCase()}`);
	}
	if (root?.type !== "object") throw new Error('it must be like { "pump/mode": { "type": "switch" } }');
	const fields = fieldsOf(root);
	const read = (some: readonly Field[], make: (key: string, declared: unknown) => Declaration) => {
		const declared = new Map<string, Node>();
		for (const [name, value] of some) {
			const [key, shown] = [name.value, `${lineOf(name)}: "${visible(name.value)}"`];
			if (declared.has(key)) warn(`${shown} is declared again; the last one counts`);
			if (visible(key) !== key) warn(`${shown} has a blank or an invisible character, which is part of the key`);
			declared.set(key, value);
		}
		return Array.from(declared, ([key, node]) => {
			try {
				return make(key, getNodeValue(node));
			} catch (error) {
				const { field, message } = error as Mistake;
				const place = fieldsOf(node).find(([name]) => name.value === field)?.[0] ?? node;
				throw new Error(`${lineOf(place)}: the key "${key}": ${message}`);
			}
		});
	};
	const entities = fields.filter((field) => !isBoardsField(field));
	const boards = fields.filter(isBoardsField).flatMap(([, value]) => fieldsOf(value));
	return [...read(entities, (key, declared) => entityOf(key, declared, prefix)), ...read(boards, boardOf)];
}

/** @param prefix that each key must have @throws CommandFailure that names the file, the line, the key and the field */
export function readEntities(path: string, prefix: string, warn?: Warn): Declaration[] {
	const warnOfFile = (text: string) => warn?.(`${path}: ${text}`);
	try {
		return entitiesIn(readText(path, "a list of entities"), prefix, warnOfFile);
	} catch (error) {
		throw usage(`--entities ${path}: ${(error as Error).message} (docs/page.md)`);
	}
}

/**
 * Reads the file of `--entities`, or else the project's own. Nobody has asked for that one, so a mistake in it is only a warning.
 * @param loss begins the warning
 */
export function entitiesOf(
	{ entities, prefix = "", warn }: { entities?: string; prefix?: string; warn?: Warn | undefined },
	loss: string,
): Declaration[] {
	if (entities !== undefined) return readEntities(entities, prefix, warn);
	if (!existsSync(PROJECT_ENTITIES) || projectAround(".") === undefined) return [];
	try {
		return readEntities(PROJECT_ENTITIES, prefix, warn);
	} catch (error) {
		warn?.(`${loss}: ${(error as Error).message}`);
		return [];
	}
}
