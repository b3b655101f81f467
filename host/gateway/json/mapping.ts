/** Messages of protobuf as JSON, in etcd's way. protobufjs does the mapping; this file says where etcd departs from it. */
import protobuf, { type Field, type Namespace, type Root, type Type } from "protobufjs";
import protojson from "protobufjs/ext/protojson.js";

/** With padding and in the standard alphabet, as etcd demands. So most text that somebody forgot to encode is refused. */
const BASE64 = /^(?:[A-Za-z\d+/]{4})*(?:[A-Za-z\d+/]{2}==|[A-Za-z\d+/]{3}=)?$/;
const STRING_OR_NUMBER = /"(?:[^"\\]|\\.)*"|[-\d][-+.\deE]*/gs;

/** @param files paths of .proto files @returns their services and messages */
export function describe(files: readonly string[]): Root {
	const root = new protobuf.Root().loadSync([...files], { keepCase: true });
	root.resolveAll();
	writeOwnNames(root);
	return root;
}

/** etcd reads `mod_revision` and `modRevision`, and writes the first. The library writes a field's `jsonName`. */
function writeOwnNames(space: Namespace): void {
	for (const field of space instanceof protobuf.Type ? space.fieldsArray : [])
		Object.assign(field, { jsonName: field.name, protoName: field.jsonName });
	for (const inner of space.nestedArray) if (inner instanceof protobuf.Namespace) writeOwnNames(inner);
}

/** @returns the message in protobuf's bytes @throws Error that names what is wrong */
export function bytesOf(type: Type, text: string): Uint8Array {
	// JSON.parse would round a number of 64 bits.
	const exact = text.replace(STRING_OR_NUMBER, (token) => (/^-?\d{16,}$/.test(token) ? `"${token}"` : token));
	const json = JSON.parse(exact.trim() || "null") ?? {};
	return type.encode(protojson.fromJson(type, knownOf(type, json))).finish();
}

export function jsonOf(type: Type, bytes: Uint8Array): object {
	return protojson.toJson(type, type.decode(bytes));
}

/**
 * Drops unknown fields. The library's own option would drop unknown names of enums too: a comparison with a mistyped
 * `result` would test for equality.
 */
function knownOf(type: Type, json: unknown): unknown {
	if (typeof json !== "object" || json === null || Array.isArray(json)) return json;
	const given = json as Record<string, unknown>;
	const entries = type.fieldsArray.map((field) => {
		const value = given[field.protoName] ?? given[field.name];
		const isList = field.repeated && Array.isArray(value);
		return [field.name, isList ? value.map((item) => checked(field, item)) : checked(field, value)];
	});
	return Object.fromEntries(entries.filter(([, value]) => value !== undefined));
}

function checked({ name, resolvedType, type }: Field, value: unknown): unknown {
	if (resolvedType instanceof protobuf.Type) return knownOf(resolvedType, value);
	if (type !== "bytes" || typeof value !== "string") return value;
	// The program `base64` breaks its lines.
	const text = value.replace(/[\r\n]/g, "");
	if (!BASE64.test(text)) throw new Error(`illegal base64 data in "${name}": encode it, with padding`);
	return text;
}
