/** Reads the file of `--entities` as editors save it, and names the line of each mistake. */
import { isUtf8 } from "node:buffer";
// The package's main file hides its imports from the bundler.
import { getNodeValue, type Node, type ParseError, parseTree, printParseErrorCode } from "jsonc-parser/lib/esm/main.js";
import { namesBoards } from "../../core/application/page/entity";
import type { Warn } from "../../platform/node/drivers/names";
import { readLimited } from "../../platform/node/files/limited-file";
import { decoded, JSON_BYTES_MAX, markedEncoding } from "../system/text-file";
import { usage } from "../terminal/exit";
import { boardOf, entityOf, type Mistake } from "./entities";
import { type Declaration, visible } from "./model";

type Field = readonly [name: Node, value: Node];

function textOf(bytes: Buffer, warn: Warn): string {
	if (markedEncoding(bytes)?.startsWith("utf-16")) return decoded(bytes);
	if (bytes.includes(0)) throw new Error("it seems to be UTF-16 without a byte order mark; save it as UTF-8");
	if (isUtf8(bytes)) return decoded(bytes);
	warn("it is not UTF-8, so it is read as Windows-1252. If a name or a unit looks wrong, save it as UTF-8");
	// Without `stream`, some versions of Node.js decode Latin-1 instead, which has no "€".
	return new TextDecoder("windows-1252").decode(bytes, { stream: true }).replace(/^ï»¿/, "");
}

function fieldsOf({ children = [], type }: Node): Field[] {
	return type === "object" ? children.map(({ children: [name, value] = [] }) => [name, value]) : [];
}

function isOfBoards([name, value]: Field): boolean {
	return namesBoards(name.value, getNodeValue(value));
}

function entitiesIn(text: string, prefix: string, warn: Warn): Declaration[] {
	const lineOf = ({ offset }: Node | ParseError) => `line ${text.slice(0, offset).split(/\r\n?|\n/).length}`;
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
	const entities = fields.filter((field) => !isOfBoards(field));
	const boards = fields.filter(isOfBoards).flatMap(([, value]) => fieldsOf(value));
	return [...read(entities, (key, declared) => entityOf(key, declared, prefix)), ...read(boards, boardOf)];
}

/** @param prefix that each key must have @throws CommandFailure that names the file, the line, the key and the field */
export function readEntities(path: string, prefix: string, warn?: Warn): Declaration[] {
	const warnOfFile = (text: string) => warn?.(`${path}: ${text}`);
	try {
		const bytes = readLimited(path, JSON_BYTES_MAX, "a list of entities");
		return entitiesIn(textOf(bytes, warnOfFile), prefix, warnOfFile);
	} catch (error) {
		throw usage(`--entities ${path}: ${(error as Error).message} (docs/entities.md)`);
	}
}
