/**
 * Compact code and the fast paths of the natives read private structures of XS, which any release of the SDK may change.
 * The fingerprint covers the texts that define them. It is JavaScript, because the SDK's makefile runs it in the package.
 */
import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { join } from "node:path";

/** .github/CONTRIBUTING.md says how to check another one. */
const CHECKED = "d3a145e1de6b80cb";

/** By file in xs/sources. A definition ends at the first brace that begins a line. */
const PIECES = {
	"xsAll.h": [
		/^struct sx(Slot|Chunk|HostHooks|HostFunctionBuilder) \{.*?^\}/gms,
		/^typedef (struct|union) \{[^\n]*(\n(?!\})[^\n]*)*\n\} tx(Value|TypeDispatch);/gm,
		/^enum \{[^}]*\bXS_(INSTANCE_KIND|MARK_FLAG)\b[^}]*\}/gm,
		/^#define mx(This|Function|Result|Target|HasTarget|Arg[cv]|Var[cv]|FrameToEnvironment)\b(.*\\\n)*.*/gm,
	],
	"xsRun.c": [/mxCase\(XS_CODE_RUN\).*?XS_CODE_RUN_ALL:.*?mxCase/gs],
	"xsPromise.c": [/^void fx(AddUnhandledRejection|CheckUnhandledRejections)\([^;{]*\{.*?^\}/gms],
};

/** @param {string} path of a file in C or JavaScript @returns its text without comments; "" if it does not exist */
export function codeIn(path) {
	const text = existsSync(path) ? readFileSync(path, "utf8") : "";
	return text.replaceAll("\r", "").replace(/("(?:[^"\\\n]|\\.)*")|\/\*.*?\*\/|\/\/[^\n]*/gs, "$1");
}

/** @param {string} code @returns a hash that ignores white space */
export function hashOf(code) {
	return createHash("sha256").update(code.replace(/\s/g, "")).digest("hex").slice(0, 16);
}

/** @param {string} sdk its folder */
export function fingerprintOf(sdk) {
	const pieces = Object.entries(PIECES).flatMap(([file, patterns]) => {
		const code = codeIn(join(sdk, "xs/sources", file));
		return patterns.flatMap((pattern) => code.match(pattern) ?? []);
	});
	return hashOf(pieces.join(""));
}

/** $BALSA_XS_FINGERPRINT is for trying another engine. @param {string} sdk its folder */
export function isChecked(sdk) {
	return fingerprintOf(sdk) === (process.env["BALSA_XS_FINGERPRINT"] || CHECKED);
}
