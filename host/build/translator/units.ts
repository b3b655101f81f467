/** Collects translated functions in C files, with their tables. */
import type { SafePoint } from "./frame";
import { type Settings, type Translation, translateFunction } from "./function";
import type { BytecodeFunction } from "./listing";

/** Characters of C in one file. Several files are compiled at the same time. */
const UNIT_CHARACTERS = 150_000;
/** The translator defines constants and labels before it knows whether they are used. */
const QUIET = ["unused-variable", "unused-label", "maybe-uninitialized", "tautological-compare", "address"]
	.map((warning) => `#pragma GCC diagnostic ignored "-W${warning}"\n`)
	.join("");

export interface TranslatedProgram {
	/** The C files: the tables, then the functions. */
	readonly units: readonly string[];
	/** Titles of the translated functions. */
	readonly translated: readonly string[];
	/** The chosen functions that stay with the interpreter, each with the reason. */
	readonly refused: readonly string[];
}

function pointRow({ argumentCount, layout, offset, parameters, scope }: SafePoint): string {
	return `{ "${layout}", ${offset}, ${parameters}, ${scope}, ${layout.length}, ${argumentCount} },`;
}

export class Units {
	readonly translated: string[] = [];
	readonly refused: string[] = [];
	readonly points: string[] = [];
	private readonly declarations: string[] = [];
	private readonly texts: string[] = [];

	/** Translates the next function, but does not add it. @throws Untranslatable */
	translate(source: BytecodeFunction, settings: Settings): Translation {
		const name = `translated${this.translated.length}_${source.title.split(" ")[1].replace(/\W/g, "")}`;
		return translateFunction(source, name, this.points.length, settings);
	}

	add(title: string, { name, points, text }: Translation): void {
		if ((this.texts.at(-1)?.length ?? Infinity) > UNIT_CHARACTERS) this.texts.push("");
		this.texts[this.texts.length - 1] += text;
		this.translated.push(title);
		this.declarations.push(`TranslatedFunction ${name};`);
		this.points.push(...points.map(pointRow));
	}

	/** @param tables more lines for the first file */
	finish(tables: readonly string[]): TranslatedProgram {
		const { declarations, points, refused, texts, translated } = this;
		const first = [...declarations, ...tables, "const SafePoint safePoints[] = {", ...points, "{ 0 } };", ""];
		return {
			units: [first.join("\n"), ...texts].map((text) => `${QUIET}#include "code.h"\n${text}`),
			translated,
			refused,
		};
	}
}
