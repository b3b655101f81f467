/** The whole firmware of an ESP32, as the host of an application. */
import Timer from "timer";
import type { Host, OutputDriver, TimeSocket } from "../../application/access/host.ts";
import type { ClusterOptions } from "../../application/options.ts";
import { lookForProblems } from "../../application/problems/reporter.ts";
import { Runtime } from "../../application/runtime/runtime.ts";
import { snapshotSectors } from "../../core/journal/medium/layout.ts";
import { READY } from "../../core/journal/status.ts";
import { Superblock } from "../../core/journal/superblock.ts";
import type { Limits } from "../../core/limits.ts";
import type { Entropy } from "../../core/ports.ts";
import type { NodePorts } from "../../core/replica/node-ports.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { between, type Slices } from "../../core/slices.ts";
import { DeviceClock } from "../../platform/moddable/clock.ts";
import { DeviceEntropy } from "../../platform/moddable/entropy.ts";
import { Board } from "../board/board.ts";
import { checkJournalVersion, followReturn, journalOwner, WIPING } from "../board/journal-owner.ts";
import { keepNetwork } from "../board/networks.ts";
import { messageOf } from "../board/text.ts";
import { entropyOfBoot } from "./boot-entropy.ts";
import { marked, memberSupervisor, timeSocketOf } from "./chip.ts";
import { firmwareBeside } from "./firmware.ts";
import { OUTPUTS } from "./outputs.ts";
import type { Supervisor } from "./supervisor.ts";

/** A repeating timer is not freed after its call, so each turn can schedule the next one. */
const REPEAT_MS = 60_000;
/** The key of `Host.note` among the settings. */
const NOTE = "leases";

export class ApplicationBoard extends Board implements Host {
	/** A board takes another id only with a restart. */
	id = this.storedId();
	readonly clock = new DeviceClock();
	readonly entropy: Entropy;
	readonly runtime = new Runtime(this);
	readonly firmware = firmwareBeside(this.runtime, Timer);
	/** The name in mDNS of the boards that serve the page. Only page.ts sets it. */
	declare alias?: string | undefined;
	options: ClusterOptions;
	declare protected readonly crashes: Supervisor;
	/** The application has a timer of its own, because its `onStop` must also come when the node has ended. */
	private readonly timer = Timer.set(() => this.turn(), 0, REPEAT_MS);

	constructor(kind: typeof Replica, limits: Limits, options: ClusterOptions) {
		super(kind, limits, memberSupervisor());
		this.options = options;
		this.entropy = options.radio === undefined ? new DeviceEntropy() : entropyOfBoot(this.crashes);
	}

	get note(): NonNullable<Host["note"]> {
		return { read: () => this.crashes.store.read(NOTE), write: (text) => this.crashes.noteIfPossible(text, NOTE) };
	}

	get memos(): NonNullable<Host["memos"]> {
		return {
			read: (key) => this.crashes.store.read(key),
			write: (key, text) => this.crashes.noteIfPossible(text, key),
		};
	}

	get timeSocket(): TimeSocket {
		return timeSocketOf(this);
	}

	get outputs(): OutputDriver {
		return OUTPUTS;
	}

	/** The member may need the program, so a pause ends with the restart that tries the program again. */
	protected override startAfter(pauseMs: number): void {
		if (pauseMs === 0) super.startAfter(0);
		else Timer.set(() => this.crashes.calm(), pauseMs);
	}

	/** @returns the id in the journal, or 0 */
	private storedId(): number {
		try {
			followReturn(this.settings, this.flash, this.limits, this.mac);
			return journalOwner(this.flash)?.id ?? 0;
		} catch {
			// The start of the node prints the cause.
			return 0;
		}
	}

	override *wipe(mac: string): Slices<string> {
		const line = yield* between(0, 1, super.wipe(mac));
		this.id = 0;
		return line;
	}

	override get address(): string {
		return this.station?.joinedAddress ?? this.options.radio?.address ?? "";
	}

	protected override startRadio(): void {
		if (this.options.radio === undefined) super.startRadio();
	}

	protected override makeNode(ports: NodePorts): Replica {
		const superblock = new Superblock();
		const isFormatted = checkJournalVersion(ports.flash, superblock) === READY;
		// The journal of a larger profile would open, and its log would give this node another state than the others.
		if (isFormatted && superblock.snapshotSectors !== snapshotSectors(ports.flash, this.limits))
			throw new Error(`OTHER_LIMITS: the journal is of another profile; build with its manifest. ${WIPING}`);
		const { entropy, firmware } = this;
		const shared = { network: this.runtime.share(ports.network), entropy, firmware, program: this.crashes };
		return new this.kind({ ...ports, ...shared, jobs: this.runtime }, this.limits, this.options.machine);
	}

	protected override turn(): void {
		this.turnNode();
		Timer.schedule(this.timer, this.runtime.turn(), REPEAT_MS);
	}

	lookForProblems(): void {
		this.crashes.reviewRestarts(this.runtime);
		lookForProblems(this.runtime, this.crashes.reviewFailure(this.runtime));
	}

	onUncaught(thrown: unknown): boolean {
		return this.crashes.onUncaught(thrown);
	}

	keepNetwork(): void {
		keepNetwork(this);
	}

	print(text: string): void {
		this.log(marked(text));
	}

	wake(): void {
		Timer.schedule(this.timer, 0, REPEAT_MS);
	}

	runOwn(name: string, words: string[], print: (line: string) => void): boolean {
		const { commands = {} } = this.options;
		if (!Object.keys(commands).includes(name)) return false;
		new Promise((resolve) => resolve(commands[name](...words)))
			.then((text) => print(text === undefined ? "done" : String(text)))
			.catch((error) => print(`refused: ${messageOf(error)}`));
		return true;
	}

	ownHelp(): string[] {
		return Object.keys(this.options.commands ?? {}).map((name) => `${name.padEnd(31)} a command of the application`);
	}

	override recover(cluster: string): string {
		if (this.options.machine !== undefined) throw new Error("a recovery by force works only with the key-value store");
		return super.recover(cluster);
	}

	override restart(): void {
		this.runtime.windDown(() => super.restart());
	}
}
