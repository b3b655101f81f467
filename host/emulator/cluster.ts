/**
 * A cluster of emulated boards on this machine: the switch, one QEMU for each board, and a control socket for the
 * `balsa` command. The switch runs in this process, and the boards die with it.
 */
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, dirname, join, resolve } from "node:path";
import { clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import { makeFolder } from "../../platform/node/files/durable-file.ts";
import { Refusal } from "../../platform/node/refusal.ts";
import { followBoard } from "./adoption.ts";
import { ControlServer } from "./control-server.ts";
import { ensureFlash, releaseInputs, writeEraseTime, writeFlash, writeInput, writeMillivolts } from "./flash-file.ts";
import {
	type BoardIncarnation,
	boardsOf,
	type ClusterIdentity,
	ensureIdentity,
	nextIncarnation,
	type Timeouts,
	writeAdoption,
	writeBoard,
} from "./identity.ts";
import { checkTools, emulator } from "./machines/emulator.ts";
import type { Machine } from "./machines/machine.ts";
import { needsBoards, nodeProcess } from "./machines/node-process.ts";
import { Member } from "./member.ts";
import { type ControlRequest, carryOut } from "./requests.ts";
import { removeSettings, type Texts, writeSettings } from "./settings-file.ts";
import { CLUSTER_FOLDER, type ClusterState, lockFolder, readState, removeState, writeState } from "./state.ts";
import { CLIENT_BOARD, dotted, MEMBERS_MAX } from "./switch/addresses.ts";
import { checkSocketPath } from "./switch/board-port.ts";
import { Switch } from "./switch/switch.ts";
import { Tap } from "./tap.ts";
import { consolePath, consolesIn } from "./terminal.ts";

const FOLDER_PREFIX = "balsa-";

/** Identity of a member when its flash is formatted. */
export interface NewMember {
	readonly id: number;
	readonly incarnation: number;
	readonly cluster: ClusterIdentity;
	/** True if the member waits to be added and knows only itself; false for one of the first members. */
	readonly isJoining: boolean;
	/** For a member that joins: it keeps no state. */
	readonly isWitness: boolean;
}

export interface ClusterOptions {
	/** Path of the firmware image. Without one, Node.js processes have the places of the boards. */
	readonly firmware: string | undefined;
	/** Ids of the first members, 1 to 99. */
	readonly members: readonly number[];
	/** Of a new cluster; by default those of boards. */
	readonly timeouts?: Timeouts | undefined;
	/** The boards of a new cluster begin blank, for `balsa adopt`. */
	readonly isBlank?: boolean;
	/** Creates the flash content of a new member. */
	readonly format: (member: NewMember) => Uint8Array;
	/** Folder for flash images, logs and the state file; CLUSTER_FOLDER by default. */
	readonly folder?: string;
	/** File with the cluster's key, for clients; undefined if it has none. */
	readonly secretFile?: string | undefined;
	/** Seed of the switch's faults. */
	readonly seed?: number;
	/**
	 * Gets lines for people about things that happened by themselves; `console` is true for a line of a board's
	 * console.
	 */
	readonly say?: (id: number, text: string, console: boolean) => void;
	/** Time limit for a board's first line. */
	readonly bootMs?: number;
}

/** A board boots in less than a second, but not on a loaded machine. */
const BOOT_MS = 60_000;
/** One more than a cluster of profile M has members, so that any of them can be replaced by another. */
const BOARDS_MAX = 8;
/** What a board says when it has begun its next incarnation by itself (core/text/event-text.ts). */
const RETURNS = /^returns as \d+\.(\d+)/;
/** What a board says when its node has started (firmware/board/board.ts). */
const RUNS = /^node running: \d+\.(\d+)/;

export class Cluster {
	readonly ethernet: Switch;
	readonly tap = new Tap();
	readonly folder: string;
	#identity: ClusterIdentity;
	readonly #options: ClusterOptions;
	readonly #sockets: string;
	readonly #members = new Map<number, Member>();
	/** The board that is only a client. */
	#client: Member | undefined;
	readonly #unlock: () => void;
	#control: ControlServer | undefined;
	#isStopped = false;
	readonly #onExit = () => this.#abandon();

	private constructor(
		options: ClusterOptions,
		identity: ClusterIdentity,
		ethernet: Switch,
		folder: string,
		sockets: string,
		unlock: () => void,
	) {
		this.#options = options;
		this.#identity = identity;
		this.ethernet = ethernet;
		ethernet.onFrame = (frame, flightMs) => this.tap.frame(frame, flightMs);
		this.folder = folder;
		this.#sockets = sockets;
		this.#unlock = unlock;
		process.once("exit", this.#onExit);
	}

	/**
	 * Boots all boards and waits for the first line of each.
	 * @throws Refusal by name: LOCKED, MISSING_TOOL, NO_FIRMWARE, NO_BOOT, BAD_FLASH, OTHER_CLUSTER
	 */
	static async start(options: ClusterOptions): Promise<Cluster> {
		const firmware = options.firmware === undefined ? undefined : bootable(options.firmware);
		const folder = resolve(options.folder ?? CLUSTER_FOLDER);
		makeFolder(join(folder, "flash"));
		makeFolder(join(folder, "log"));
		const unlock = lockFolder(folder);
		let cluster: Cluster | undefined;
		let sockets: string | undefined;
		try {
			removeLeftovers(folder);
			const identity = ensureIdentity(folder, options.members, options.timeouts, options.isBlank);
			sockets = mkdtempSync(join(tmpdir(), FOLDER_PREFIX));
			checkSocketPath(join(sockets, "99.machine"));
			const members = boardsOf(identity).filter((board) => board.isGone !== true);
			const ids = members.map((board) => board.id);
			const ethernet = await Switch.open({ members: ids, folder: sockets, seed: options.seed ?? 1 });
			cluster = new Cluster({ ...options, firmware }, identity, ethernet, folder, sockets, unlock);
			for (const { id, incarnation } of members) cluster.#make(id, incarnation);
			await cluster.#boot();
			return cluster;
		} catch (error) {
			if (cluster !== undefined) await cluster.stop();
			else {
				if (sockets !== undefined) rmSync(sockets, { recursive: true, force: true });
				unlock();
			}
			throw error;
		}
	}

	get identity(): ClusterIdentity {
		return this.#identity;
	}

	get members(): readonly Member[] {
		return [...this.#members.values()];
	}

	/** Finds a member, or the client board. @throws Refusal NO_SUCH_MEMBER */
	member(id: number): Member {
		return id === this.#client?.record.id ? this.#client : this.#memberOnly(id);
	}

	#memberOnly(id: number): Member {
		const member = this.#members.get(id);
		if (member === undefined) throw new Refusal("NO_SUCH_MEMBER", `the cluster has no member ${id}`);
		return member;
	}

	get #boards(): readonly Member[] {
		return this.#client === undefined ? this.members : [...this.members, this.#client];
	}

	#expectFree(id: number): void {
		if (this.#boards.some(({ record }) => record.id === id))
			throw new Refusal("BOARD_THERE", `board ${id} exists already`);
	}

	/** Sets how long a sector erase takes on one board or on all, from now on; 0 restores the firmware's own time. */
	setEraseTime(id: number | undefined, milliseconds: number): void {
		this.#expectBoards("have a slower flash");
		const chosen = id === undefined ? this.members : [this.member(id)];
		for (const member of chosen) writeEraseTime(member.record.flash, milliseconds);
	}

	/** Drives an input of a board's application, as a button does. The level stays until the cluster ends. */
	setPin(id: number, pin: number, level: number): void {
		this.#expectBoards("have pins");
		writeInput(this.member(id).record.flash, pin, level);
	}

	/** Gives an analog input of a board's application a voltage, which stays until the cluster ends. */
	setAnalog(id: number, pin: number, millivolts: number): void {
		this.#expectBoards("have pins");
		writeMillivolts(this.member(id).record.flash, pin, millivolts);
	}

	/** Carries out a request that came over the control socket. @returns one line for people */
	request(request: ControlRequest): Promise<string> {
		return carryOut(this, request);
	}

	state(): ClusterState {
		return {
			clusterHigh: this.identity.clusterHigh,
			clusterLow: this.identity.clusterLow,
			pid: process.pid,
			control: join(this.#sockets, "control"),
			folder: this.#sockets,
			...(this.#options.secretFile === undefined ? {} : { secretFile: resolve(this.#options.secretFile) }),
			members: this.members.map((member) => member.record),
		};
	}

	/** Ends every board, and leaves only flash images and logs behind. */
	async stop(): Promise<void> {
		if (this.#isStopped) return;
		await Promise.all(this.#boards.map((board) => board.switchOff()));
		this.#abandon();
	}

	/** Does the same at once, without waiting. */
	#abandon(): void {
		if (this.#isStopped) return;
		this.#isStopped = true;
		process.off("exit", this.#onExit);
		for (const board of this.#boards) void board.switchOff();
		this.#control?.close();
		this.ethernet.close();
		removeState(this.folder);
		rmSync(consolesIn(this.folder), { recursive: true, force: true });
		rmSync(this.#sockets, { recursive: true, force: true });
		this.#unlock();
	}

	/**
	 * Adds a board that is formatted to join: it waits until the cluster adds it as a member.
	 * @param options isWitness: the member keeps no state; port: port of a process of the host that is this member
	 * instead of a board
	 * @throws Refusal BOARD_THERE, OUT_OF_RANGE, TOO_MANY_BOARDS, NO_BOOT
	 */
	async addBoard(
		id: number,
		{ isWitness = false, port }: { isWitness?: boolean; port?: number } = {},
	): Promise<Member> {
		// A running process would not learn the port of the new member.
		this.#expectBoards("be added");
		this.#expectFree(id);
		if (id > MEMBERS_MAX)
			throw new Refusal("OUT_OF_RANGE", `a board's id is its address on the cable, ${MEMBERS_MAX} at most`);
		if (this.#members.size >= BOARDS_MAX)
			throw new Refusal(
				"TOO_MANY_BOARDS",
				`${BOARDS_MAX} boards run already, which is the most that a local cluster has`,
			);
		await this.ethernet.add(id);
		const kind = isWitness ? { isWitness } : {};
		const next: BoardIncarnation = { id, incarnation: nextIncarnation(this.#identity, id), ...kind };
		this.#identity = writeBoard(this.folder, this.#identity, next);
		const member = this.#make(id, next.incarnation);
		this.#formatToJoin(member);
		if (port === undefined) await member.switchOn();
		else {
			member.giveToHost();
			this.ethernet.attach(id, port);
		}
		return member;
	}

	/**
	 * Boots a board that is only a client. It lasts until the cluster ends.
	 * @throws Refusal BOARD_THERE, NO_BOOT
	 */
	async addClient(firmware: string, settings: Texts): Promise<void> {
		this.#expectFree(CLIENT_BOARD);
		await this.ethernet.add(CLIENT_BOARD);
		this.#client = this.#boardWith(CLIENT_BOARD, 1, firmware);
		const { flash } = this.#client.record;
		writeFlash(flash, new Uint8Array());
		writeSettings(flash, settings);
		await this.#client.switchOn();
	}

	/**
	 * Replaces a board by a blank one: cuts its power, formats its flash, and lets it wait as its next incarnation
	 * until the cluster adds it.
	 * @throws Refusal NO_SUCH_MEMBER, HOST_MEMBER, NO_BOOT
	 */
	async renewBoard(id: number): Promise<Member> {
		const member = this.#memberOnly(id);
		if (member.state === "host") throw new Refusal("HOST_MEMBER", `member ${id} runs on the host`);
		await member.switchOff();
		this.#beginIncarnation(member, nextIncarnation(this.#identity, id));
		this.#formatToJoin(member);
		await member.switchOn();
		return member;
	}

	/** Removes a board with its flash, or the place of a process of the host. @throws Refusal NO_SUCH_MEMBER */
	async removeBoard(id: number): Promise<void> {
		const member = this.#memberOnly(id);
		if (member.state === "host") {
			member.takeFromHost();
			this.ethernet.detach(id);
		} else await member.switchOff();
		this.#identity = writeBoard(this.folder, this.#identity, {
			id,
			incarnation: member.record.incarnation,
			isGone: true,
		});
		this.#members.delete(id);
		this.ethernet.remove(id);
		rmSync(member.record.flash, { force: true });
		removeSettings(member.record.flash);
		this.#changed();
	}

	#expectBoards(what: string): void {
		if (this.#options.firmware === undefined) throw needsBoards(what);
	}

	#formatToJoin({ record }: Member): void {
		const { flash, id, incarnation } = record;
		const isWitness = boardsOf(this.#identity).some((board) => board.id === id && board.isWitness === true);
		const cluster = this.#identity;
		removeSettings(flash);
		writeFlash(flash, this.#options.format({ id, incarnation, cluster, isJoining: true, isWitness }));
	}

	#changed(): void {
		if (this.#isStopped) return;
		try {
			writeState(this.folder, this.state());
		} catch {
			// A full disk must not end running boards; their addresses have not changed.
		}
	}

	#make(id: number, incarnation: number): Member {
		const member = this.#boardWith(id, incarnation, this.#options.firmware);
		this.#members.set(id, member);
		return member;
	}

	/** A board that is off, with its cable in the switch; its flash may not exist yet. */
	#boardWith(id: number, incarnation: number, firmware: string | undefined): Member {
		const { bootMs = BOOT_MS, say = () => {} } = this.#options;
		const flash = join(this.folder, "flash", `${id}.flash`);
		const record = {
			id,
			incarnation,
			address: "127.0.0.1",
			port: this.ethernet.loopbackPort(id),
			virtualAddress: dotted(id),
			flash,
			log: join(this.folder, "log", `${id}.log`),
		};
		const member = new Member(record, this.#machineOf(id, flash, firmware), bootMs, {
			changed: () => this.#changed(),
			say: (_id, text, isConsole) => {
				const returns = RETURNS.exec(text);
				// Otherwise the next renewal would begin the same incarnation again.
				if (returns !== null) this.#beginIncarnation(member, Number(returns[1]));
				const runs = this.#identity.beganBlank && RUNS.exec(text);
				if (runs) this.#follow(member, Number(runs[1]));
				this.tap.line(id, text);
				say(id, text, isConsole);
			},
		});
		return member;
	}

	#machineOf(id: number, flash: string, firmware: string | undefined): Machine {
		if (firmware === undefined) return nodeProcess(id, flash, this.ethernet, () => [...this.#members.keys()]);
		const machine = join(this.#sockets, `${id}.machine`);
		const network = this.ethernet.boardPath(id);
		return emulator(id, { firmware, flash, network, machine, console: consolePath(this.folder, id) });
	}

	/** Learns what `balsa adopt` has made of a blank board. */
	#follow(member: Member, incarnation: number): void {
		const { flash, id } = member.record;
		const { say, secretFile } = this.#options;
		try {
			const cluster = secretFile && followBoard(flash, id, this.#identity, secretFile);
			if (!cluster) return say?.(id, `commands reach this board only if it is member ${id} and has a key`, false);
			// The switch and the consoles stand still during a durable write, so an ordinary restart must not cause one.
			if (clusterIdText(cluster) === clusterIdText(this.#identity) && incarnation === member.record.incarnation) return;
			this.#identity = writeAdoption(this.folder, this.#identity, cluster);
			this.#beginIncarnation(member, incarnation);
		} catch (error) {
			say?.(id, `its cluster could not be noted: ${(error as Error).message}`, false);
		}
	}

	#beginIncarnation({ record }: Member, incarnation: number): void {
		const before = boardsOf(this.#identity).find((board) => board.id === record.id);
		this.#identity = writeBoard(this.folder, this.#identity, { id: record.id, ...before, incarnation });
		record.incarnation = incarnation;
		this.#changed();
	}

	async #boot(): Promise<void> {
		for (const { record } of this.members) {
			const { flash, id, incarnation } = record;
			const isJoining = !this.#identity.members.includes(id) || incarnation > 1;
			// A board that has joined has made promises: if its flash is lost, it must not be created again.
			if (isJoining && !existsSync(flash))
				throw new Refusal("NO_FLASH", `${flash} of member ${id}.${incarnation} is missing`);
			if (!existsSync(flash)) removeSettings(flash);
			ensureFlash(flash, () =>
				this.#options.format({ id, incarnation, cluster: this.#identity, isJoining: false, isWitness: false }),
			);
			releaseInputs(flash);
		}
		this.#control = await ControlServer.open(join(this.#sockets, "control"), (request) => this.request(request));
		await Promise.all(this.members.map((member) => member.switchOn()));
		writeState(this.folder, this.state());
	}
}

/** @returns the firmware's absolute path @throws Refusal MISSING_TOOL, NO_FIRMWARE */
function bootable(firmware: string): string {
	checkTools();
	const path = resolve(firmware);
	if (!existsSync(path)) throw new Refusal("NO_FIRMWARE", `there is no firmware ${path}`);
	return path;
}

// A launcher that was killed with -9 could not remove its folder of sockets, nor its links to consoles.
function removeLeftovers(folder: string): void {
	const sockets = readState(folder)?.folder;
	if (sockets !== undefined && dirname(sockets) === resolve(tmpdir()) && basename(sockets).startsWith(FOLDER_PREFIX))
		rmSync(sockets, { recursive: true, force: true });
	rmSync(consolesIn(folder), { recursive: true, force: true });
	removeState(folder);
}
