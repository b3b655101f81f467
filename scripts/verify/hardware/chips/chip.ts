/** One ESP32-C6 in esp32sim. Its flash is a file, and its UART a pseudo-terminal that exists while it has power. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { networkInterfaces } from "node:os";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { expect, waitFor } from "../../../../host/emulator/expect.ts";
import { spawnTied } from "../../../../host/system/tied.ts";

export const EMULATOR = "esp32sim-c6";
/** Reserved for examples (RFC 5737). Each chip is alone behind a NAT, which forwards a port of the chip's own address. */
export const NETWORK = "192.0.2";
export const WIFI = { ssid: "emulated", password: "not-a-secret" };
const MEMBER_PORT = 7000;
const UART_PORT = 5555;
const FLASH_MEGABYTES = 8;
const START_MS = 30_000;

const isRunning = (child: ChildProcess) => child.exitCode === null && child.signalCode === null;

export class Chip {
	/** The path of its serial port. */
	readonly port: string;
	readonly #id: number;
	readonly #clock: string;
	readonly #flash: string;
	readonly #log: string;
	#processes: ChildProcess[] = [];

	/** @param clock the path of the clock's socket */
	constructor(id: number, folder: string, clock: string) {
		this.#id = id;
		this.#clock = clock;
		this.port = join(folder, `port-${id}`);
		this.#flash = join(folder, `flash-${id}.bin`);
		this.#log = join(folder, `emulator-${id}.log`);
	}

	/** Erases the flash, and writes an image. @param files offsets and names in `folder`, as esptool takes them */
	write(folder: string, files: readonly string[]): void {
		const flash = Buffer.alloc(FLASH_MEGABYTES * 2 ** 20, 0xff);
		for (let at = 0; at < files.length; at += 2)
			flash.set(readFileSync(join(folder, files[at + 1])), Number(files[at]));
		writeFileSync(this.#flash, flash);
	}

	/** @param more further options of the emulator */
	async powerOn(...more: string[]): Promise<void> {
		const isCutOff = Object.values(networkInterfaces()).every((addresses) => addresses?.every((each) => each.internal));
		expect(isCutOff, "only a loopback interface, because the emulator's NAT would use any other", "more interfaces");
		const address = `${NETWORK}.${10 + this.#id}`;
		const uart = `${address}:${UART_PORT}`;
		let isListening = false;
		const emulator = this.#spawn(EMULATOR, [
			...["--flash-mb", String(FLASH_MEGABYTES), "--flash-file", this.#flash, "--mac", `02:00:00:00:00:0${this.#id}`],
			...["--wifi", `ssid=${WIFI.ssid},psk=${WIFI.password}`, "--net", `nat,station=${address}`],
			...["--hostfwd", `udp:${address}:${MEMBER_PORT}-:${MEMBER_PORT}`, "--uart-tcp", uart],
			...["--board", `socket:${this.#clock}`, "--no-dump", ...more],
		]);
		if (emulator.stderr)
			createInterface(emulator.stderr).on("line", (text) => (isListening ||= text.includes("UART0 on tcp")));
		await this.#await(() => isListening);
		rmSync(this.port, { force: true });
		this.#spawn("socat", [`PTY,link=${this.port},raw,echo=0`, `TCP:${uart},nodelay`]);
		await this.#await(() => existsSync(this.port));
	}

	/** The firmware gets no warning. The emulator saves the flash when it gets the signal. */
	async cutPower(): Promise<void> {
		const running = this.#processes.splice(0).filter(isRunning);
		for (const child of running) child.kill();
		await Promise.all(running.map((child) => once(child, "exit")));
	}

	#spawn(program: string, words: readonly string[]): ChildProcess {
		const child = spawnTied(program, words, { stdio: ["ignore", "ignore", "pipe"] });
		child.stderr?.on("data", (text) => appendFileSync(this.#log, text));
		this.#processes.push(child);
		return child;
	}

	async #await(isReady: () => boolean): Promise<void> {
		const [expected, seen] = [`chip ${this.#id} to start`, `what ${this.#log} says`];
		const look = () => {
			expect(this.#processes.every(isRunning), expected, seen);
			return isReady();
		};
		await waitFor(expected, START_MS, look, Boolean, () => seen);
	}
}
