/**
 * `balsa serve --app`: runs the file of a board's program beside the member. Where a board would restart, so do the member
 * and the program, within this process. But a crash that would count towards safe mode ends the process.
 */
import { RESET_POWER_ON, RESET_SOFTWARE } from "../../../core/text/resets.ts";
import { messageOf } from "../../../firmware/board/text.ts";
import type { BalsaMember } from "../../../platform/node/member/member.ts";
import { Refusal } from "../../../platform/node/refusal.ts";
import type { Output } from "../../terminal/output.ts";
import { compileProgram, type Program, programPath } from "../../testing/program.ts";
import { Boot, type ServedBoard } from "./served-boot.ts";

const ADVICE = "for other modules, write a program for Node.js that imports balsa (docs/application.md)";

type Served = Pick<BalsaMember, "replica" | "running" | "port" | "resign" | "close">;
type Options = ServedBoard["options"];
export type Open = (options: Options) => Promise<Served>;

class Application {
	/** Resolves when the member first runs. */
	readonly opened = Promise.withResolvers<Served>();
	readonly #board: ServedBoard;
	#boot: Boot;
	#isEnding = false;

	constructor(program: Program, options: Options, output: Output) {
		const settings = new Map<string, string>();
		const failed = (error: unknown) => {
			this.#close();
			options.failed(error);
		};
		const served = { resign: () => this.#resign(), close: () => this.#close() };
		this.#board = {
			program,
			options: { ...options, failed },
			output,
			settings: { read: (key) => settings.get(key) ?? "", write: (key, text) => void settings.set(key, text) },
			onOpened: ({ port, replica, running }) => this.opened.resolve(Object.assign(served, { port, replica, running })),
			restart: (error) => void this.#restart(error).catch(failed),
		};
		this.#boot = new Boot(this.#board, RESET_POWER_ON);
		Promise.try(() => this.#boot.start()).catch(failed);
	}

	onUncaught(error: unknown): void {
		this.#boot.supervisor.onUncaught(this.#boot.locate(error));
	}

	async #restart(error: unknown): Promise<void> {
		// The supervisor of the next boot knows whether this restart counts.
		const next = new Boot(this.#board, RESET_SOFTWARE);
		if (next.supervisor.count > 0) return this.#board.options.failed(error);
		if (this.#isEnding) return;
		await this.#boot.halt();
		if (this.#isEnding) return;
		this.#boot = next;
		next.start();
	}

	#resign(): Promise<void> {
		this.#isEnding = true;
		return this.#boot.resign();
	}

	#close(): void {
		this.#isEnding = true;
		void this.#boot.halt();
	}
}

/** @returns a function like `BalsaMember.open`. Once the program has compiled, each failure goes to `failed`, after each `onStop` */
export function opener(file: string, output: Output): Open {
	// The program starts a second time if its member takes the cluster's profile.
	let latest: Application | undefined;
	process.on("unhandledRejection", (error) => latest?.onUncaught(error));
	return async (options) => {
		const program = await Promise.try(() => compileProgram(programPath(file), ADVICE)).catch((error) => {
			throw new Refusal("BAD_PROGRAM", messageOf(error));
		});
		latest = new Application(program, options, output);
		return latest.opened.promise;
	};
}
