/**
 * The module "balsa" of an ESP32, for simulated boards. As on a chip, its modules have no state. So all boards share one
 * copy, which V8 then optimizes, and its natives act on the board that runs now.
 */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { compileFunction } from "node:vm";
import { ROOT } from "../paths.ts";
import { QUICK_CIPHER } from "./cipher.ts";
import { compileFirmware, type Modules } from "./esp32/firmware.ts";

export type ProfileName = "A" | "M" | "F";
/** The profile of a member, or the firmware of a board that is only a client. */
export type LibraryName = ProfileName | "client";

/** One boot of one board. */
export interface Boot {
	readonly modules: Modules;
	readonly globals: Record<string, unknown>;
}

type Functions = Record<string, (...parameters: unknown[]) => unknown>;

/** An earlier release may lack some of them. */
const MODULES = [
	"firmware/application/alerts.js",
	"firmware/application/page.ts",
	"firmware/application/recipes.js",
	"application/calls/promised.ts",
	"core/application/promised.ts",
];

const libraries = new Map<string, Record<string, unknown>>();
let running: Boot;

/** The boot in which each promise was settled. */
const settlers = new WeakMap<Promise<unknown>, Boot>();

export function noteSettled(promise: Promise<unknown>): void {
	settlers.set(promise, running);
}

/** Gives the firmware a rejection that nobody has caught, as XS does. If that boot has ended, its timers never run. */
export function passRejection(reason: unknown, promise: Promise<unknown>): void {
	const boot = settlers.get(promise);
	if (boot === undefined) return;
	(boot.modules["timer"] as Functions)["set"](() =>
		(boot.globals as Functions)["abort"]("unhandled rejection", reason),
	);
}

/** Lets the library act on this board from now on. */
export function enter(boot: Boot): void {
	running = boot;
}

/** Runs a function on a board, and then returns to the previous one. A rule may do that during another board's turn. */
export function on<Result>(boot: Boot, act: () => Result): Result {
	const before = running;
	running = boot;
	try {
		return act();
	} finally {
		running = before;
	}
}

/** Each function is compiled from a text of its own, so that V8 optimizes each for the one native that it calls. */
function forwarded(module: string, names: readonly string[]): Functions {
	const functions = names.map((name) => `${name}: (...given) => boot().modules["${module}"].${name}(...given)`);
	return compileFunction(`return { ${functions.join()} };`, ["boot"])(() => running);
}

function mirrored(target: () => object): object {
	return new Proxy(
		{},
		{ get: (_, name) => Reflect.get(target(), name), set: (_, name, value) => Reflect.set(target(), name, value) },
	);
}

function constructed(module: string): unknown {
	return new Proxy(Object, { construct: (_, given) => Reflect.construct(running.modules[module] as never, given) });
}

/** Call `enter` first. @returns the exports of "balsa" and of the modules below it, and `promise` */
export function libraryOf(profile: LibraryName, root = ROOT): Record<string, unknown> {
	const library =
		libraries.get(profile + root) ??
		compileFirmware(
			`firmware/application/profile-${profile.toLowerCase()}.js`,
			MODULES.filter((path) => existsSync(join(root, path))),
			root,
		)(
			{
				config: mirrored(() => running.modules["config"] as object),
				crypto: QUICK_CIPHER,
				digital: constructed("digital"),
				"key-value": forwarded("key-value", ["open"]),
				natives: forwarded("natives", Object.keys(running.modules["natives"] as object)),
				timer: forwarded("timer", ["set", "schedule"]),
				update: forwarded("update", ["state", "restart", "limitTrial"]),
				wifi: constructed("wifi"),
			},
			mirrored(() => running.globals),
		);
	libraries.set(profile + root, library);
	return library;
}
