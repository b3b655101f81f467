/**
 * One ESP32 as a node: its settings, its network, its console, and the turns of its replica. The node starts only on the
 * board that its flash is bonded to. On any other board only console and Wi-Fi run, and the console says why.
 */
import config from "mc/config";
import Timer from "timer";
import type { Identity } from "../../core/journal/identity";
import type { Secrets } from "../../core/journal/secret";
import { statusName } from "../../core/journal/status";
import { PROFILE_M } from "../../core/limits";
import { fingerprintText, firstFingerprint, formatNode, joiningConfiguration } from "../../core/replica/format";
import { Replica } from "../../core/replica/replica";
import { DeviceClock } from "../../platform/moddable/clock";
import { DeviceEntropy } from "../../platform/moddable/entropy";
import { DeviceFlash } from "../../platform/moddable/flash";
import { DeviceGauges } from "../../platform/moddable/gauges";
import {
	consoleFlush,
	consoleOpen,
	consoleRead,
	consoleWrite,
	freeBytes,
	heapBytes,
	heapUsedBytes,
	macAddress,
	random32,
	resetReason,
	restart,
} from "../../platform/moddable/natives";
import { DeviceNetwork } from "../../platform/moddable/network";
import { DeviceTextStore } from "../../platform/moddable/settings-store";
import { Station } from "../../platform/moddable/station";
import { NATIVE_CIPHER } from "../../platform/native/cipher";
import { ConsoleTrace } from "../events";
import type { Actions } from "./console";
import { Console } from "./console";
import { CALM_MS, Crashes } from "./crashes";
import { firstBoot } from "./first-boot";
import { heardLine } from "./heard";
import {
	DEFAULT_PORT,
	drawCluster,
	formatCluster,
	formatMac,
	initialConfiguration,
	ownMember,
	parseIdentity,
	parseJoiner,
	parseMac,
	parsePort,
	warningOf,
} from "./identity";
import { journalOwner } from "./journal-owner";
import { keysLine, parseKey, writeKey } from "./key";
import { LineReader } from "./line";
import { continueRecovery, objectionTo, recoverByForce, survey } from "./recovery";
import { ADMITTED, admissionName, NEW_BOARD, Settings } from "./settings";

/** How often the board fetches typed characters. The UART's buffer of 1,024 bytes fills in 89 ms at the earliest. */
const CONSOLE_MS = 20;
const CONSOLE_BYTES = 64;
/** The longest sleep of the replica. One turn a minute costs nothing. */
const TURN_MS_MAX = 60_000;

interface Globals {
	/** XS calls it before it restarts the board, with the reason and the thrown value. */
	abort?: (reason: string, thrown: unknown) => void;
	/** The debugger's output, in debug builds. */
	trace?: (text: string) => void;
}

function messageOf(error: unknown): string {
	return error instanceof Error ? error.message : String(error);
}

function freeLine(): string {
	return `${freeBytes(0)} bytes (${freeBytes(1)} at least), largest block ${freeBytes(2)}, stack ${freeBytes(3)} at least`;
}

export class Board implements Actions {
	private readonly store = new DeviceTextStore();
	private readonly settings = new Settings(this.store);
	private readonly crashes = new Crashes(this.store, resetReason());
	private readonly typed = new Uint8Array(CONSOLE_BYTES);
	private readonly mac: string;
	private readonly hasConsole: boolean;
	private readonly lines: LineReader;
	private openedFlash: DeviceFlash | null = null;
	/** The node's state, as `show` prints it. */
	private state = "starting";
	private station: Station | null = null;
	private network: DeviceNetwork | null = null;
	private node: Replica | null = null;
	private turnTimer: Timer | null = null;
	private isAborting = false;
	/** Lines for which the console had no room. */
	private linesLost = 0;

	constructor() {
		const mac = new Uint8Array(6);
		macAddress(mac);
		this.mac = formatMac(mac);
		this.hasConsole = consoleOpen();
		const console = new Console(this, (line) => this.print(line));
		this.lines = new LineReader(
			(line) => console.execute(line),
			(text) => consoleWrite(text),
		);
	}

	start(): void {
		(globalThis as Globals).abort = (reason, thrown) => this.onAbort(reason, thrown);
		this.print(`balsa on ${this.mac}, started by ${this.crashes.reason}; try help`);
		if (this.hasConsole) Timer.set(() => this.readConsole(), CONSOLE_MS, CONSOLE_MS);
		const { count, pauseMs } = this.crashes;
		if (pauseMs > 0) {
			this.state = `pauses for ${pauseMs / 1000} s after ${count} crashes in a row; \`restart\` tries at once`;
			this.print(`node ${this.state}`);
		}
		Timer.set(() => this.startRadioAndNode(), pauseMs);
		Timer.set(() => this.crashes.calm(), pauseMs + CALM_MS);
	}

	private startRadioAndNode(): void {
		try {
			this.applyFirstBoot();
			// Without enough memory ESP-IDF restarts the board and says nothing.
			this.print(`the radio starts; if the board restarts now, this was too little: ${freeLine()}`);
			consoleFlush();
			// Start the radio first: the node needs its IP stack, and the hardware's random bits need its noise.
			this.station = new Station(this.settings.ssid, this.settings.password, this.settings.fixedAddress);
			if (!this.station.isAwake) this.print("the radio sleeps between beacons, so datagrams may be late");
			this.startNode();
		} catch (error) {
			// Do not restart: the flash would have the same error again.
			this.state = `stopped: ${messageOf(error)}`;
			this.print(`the node does not start: ${messageOf(error)}`);
		}
	}

	private startNode(): void {
		continueRecovery(this.settings, this.flash, PROFILE_M, this.mac);
		const admission = this.settings.admit(this.journalOf(), this.mac);
		if (admission !== ADMITTED && admission !== NEW_BOARD) throw new Error(admissionName(admission));
		this.network = new DeviceNetwork(this.settings.port || DEFAULT_PORT, () => this.turn());
		const trace = new ConsoleTrace((line) => this.print(line));
		this.node = new Replica(
			{
				network: this.network,
				flash: this.flash,
				clock: new DeviceClock(),
				entropy: new DeviceEntropy(),
				trace,
				gauges: new DeviceGauges(),
				cipher: NATIVE_CIPHER,
				integrityOnly: config["integrityOnly"] === "1",
			},
			PROFILE_M,
		);
		const { journalStatus, member } = this.node;
		if (member === null) this.state = `answers its status only: ${statusName(journalStatus)}`;
		else {
			trace.ids = member.raft.slots.ids;
			const { bootEpoch, id, incarnation } = member.journal;
			this.state = `running: ${id}.${incarnation}, boot ${bootEpoch}`;
		}
		this.print(`node ${this.state}`);
		this.turnTimer = Timer.set(() => this.turn(), 0, 1);
	}

	/** Runs one turn of the replica, when datagrams wait or when the time has come that it asked for. */
	private turn(): void {
		if (this.node === null || this.turnTimer === null) return;
		const waitMs = Math.min(TURN_MS_MAX, Math.ceil(this.node.turn()));
		// A repeating timer is not freed after its call, so each turn can schedule the next one.
		Timer.schedule(this.turnTimer, waitMs, TURN_MS_MAX);
	}

	private get flash(): DeviceFlash {
		this.openedFlash ??= new DeviceFlash();
		return this.openedFlash;
	}

	/** @returns the identity in the partition's journal, null when it is blank; throws when it cannot be read */
	private journalOf(): Identity | null {
		return journalOwner(this.flash);
	}

	/** Applies the build's settings: the network if none is set, the format if the board is new. */
	private applyFirstBoot(): void {
		try {
			const { ssid, password, cluster, key, members, node } = firstBoot(config);
			if (ssid !== "" && this.settings.ssid === "") this.settings.setNetwork(ssid, password);
			if (cluster === "" || members === "") return;
			if (this.settings.admit(this.journalOf(), this.mac) !== NEW_BOARD) return;
			if (cluster === "new") throw new Error("each board would draw another id: give `cluster` 16 hexadecimal digits");
			this.print(this.format(cluster, node, members, key === "" ? [] : [parseKey(key)]));
		} catch (error) {
			this.print(`first boot: ${messageOf(error)}`);
		}
	}

	/** @returns one line about the journal, also when it is blank or damaged */
	private journalLine(): string {
		try {
			const identity = this.journalOf();
			if (identity === null) return "blank";
			return `cluster ${formatCluster(identity)} node ${identity.id} incarnation ${identity.incarnation}; ${keysLine(this.flash)}`;
		} catch (error) {
			return messageOf(error);
		}
	}

	show(): string[] {
		const radio = this.station;
		return [
			`board      ${this.mac}, started by ${this.crashes.reason}, ${this.crashes.count} crashes in a row before`,
			`network    ${this.settings.ssid || "none"}, connection ${radio?.connection ?? 0}, address ${radio?.address || "none"}`,
			`           failed attempts ${radio?.reconnector.failures ?? 0}, losses ${radio?.reconnector.losses ?? 0}`,
			`port       ${this.settings.port || DEFAULT_PORT}`,
			`journal    ${this.journalLine()}`,
			`node       ${this.state}`,
			`memory     ${heapUsedBytes()} of ${heapBytes()} bytes of XS`,
			`free       ${freeLine()}`,
			`heard      ${this.node === null ? "nobody: no node runs" : heardLine(this.node)}`,
			`datagrams  ${this.network?.losses() ?? "none"}`,
			`console    ${this.linesLost} lines lost`,
		];
	}

	setNetwork(ssid: string, password: string): void {
		this.settings.setNetwork(ssid, password);
	}

	setFixedAddress(text: string): void {
		this.settings.setFixedAddress(text);
	}

	/** The bond stays, so a board that was a member returns only in a later incarnation. */
	wipe(mac: string): string {
		if (parseMac(mac) !== this.mac) throw new Error(`this board is ${this.mac}`);
		const { flash } = this;
		this.node = null;
		this.state = "stopped: its journal was wiped";
		for (let place = 0; place < flash.size; place += flash.sectorSize) flash.erase(place);
		return "the journal is blank; next: `format` or `join`";
	}

	format(cluster: string, node: string, members: string, secrets: Secrets = []): string {
		if (this.journalOf() !== null) throw new Error("the journal is not blank");
		if (this.settings.admit(null, this.mac) !== NEW_BOARD)
			throw new Error(
				"this board was a member and lost its journal, so it needs a new incarnation. Use `join`, see docs/members.md",
			);
		const identity = parseIdentity(cluster === "new" ? drawCluster(random32) : cluster, node, members, this.mac);
		const own = ownMember(identity);
		const owner = { ...identity, incarnation: own.incarnation };
		const configuration = initialConfiguration(identity, PROFILE_M.members);
		formatNode(this.flash, PROFILE_M, owner, configuration, 0, secrets);
		this.settings.setPort(own.port);
		this.settings.bind(owner, this.mac);
		const first = `members ${fingerprintText(firstFingerprint(configuration))}, the same on all boards`;
		return `node ${own.id} of cluster ${formatCluster(identity)}; ${first}; ${keysLine(this.flash)}; restart to begin${warningOf(configuration)}`;
	}

	join(cluster: string, node: string, port: string): string {
		if (this.journalOf() !== null) throw new Error("the journal is not blank");
		const identity = parseJoiner(cluster, node);
		const ownPort = port === "" ? DEFAULT_PORT : parsePort(port);
		if (this.settings.admit(null, this.mac) !== NEW_BOARD && !this.settings.isLaterIncarnation(identity))
			throw new Error("this board lost its journal, so it needs a later incarnation: join CLUSTER ID.INCARNATION");
		formatNode(this.flash, PROFILE_M, identity, joiningConfiguration(identity));
		this.settings.setPort(ownPort);
		this.settings.bind(identity, this.mac);
		return `node ${identity.id}.${identity.incarnation} waits to be added to cluster ${formatCluster(identity)}; restart to begin`;
	}

	setKey(key: string): string {
		writeKey(this.flash, parseKey(key));
		return `${keysLine(this.flash)}; restart to use it`;
	}

	bind(node: string): string {
		const identity = this.journalOf();
		if (identity === null) throw new Error("the journal is blank");
		if (node !== String(identity.id)) throw new Error(`the journal is of node ${identity.id}`);
		this.settings.bind(identity, this.mac);
		return `node ${identity.id} belongs to this board; restart to begin`;
	}

	survey(): string[] {
		return survey(this.node);
	}

	recover(cluster: string): string {
		const member = this.node?.member ?? null;
		const objection = objectionTo(member);
		if (member === null || objection !== "") throw new Error(objection);
		const { journal } = member;
		if (cluster.toLowerCase() !== formatCluster(journal)) throw new Error("that is not the id of the old cluster");
		const identity = {
			clusterHigh: random32(),
			clusterLow: random32(),
			id: journal.id,
			incarnation: journal.incarnation + 1,
		};
		// Free the node's memory first. A timer also has more stack left than a call from the console.
		this.node = null;
		this.state = "stopped for a recovery by force";
		Timer.set(() => this.replaceNode(identity), 0);
		return `node ${identity.id}.${identity.incarnation} begins the new cluster ${formatCluster(identity)}; the board restarts`;
	}

	private replaceNode(identity: Identity): void {
		try {
			recoverByForce(this.settings, this.flash, PROFILE_M, identity, this.mac);
		} catch (error) {
			this.print(`the recovery failed: ${messageOf(error)}`);
		}
		this.restart();
	}

	restart(): void {
		this.crashes.plan();
		consoleFlush();
		restart();
	}

	private readConsole(): void {
		let count: number;
		do {
			count = consoleRead(this.typed);
			for (let i = 0; i < count; i++) this.lines.push(this.typed[i]);
		} while (count === CONSOLE_BYTES);
	}

	private print(line: string): void {
		if (!this.hasConsole) (globalThis as Globals).trace?.(`${line}\n`);
		else if (!consoleWrite(`${line}\r\n`)) this.linesLost++;
	}

	/** Prints why XS stops: an uncaught exception, or no memory left. XS restarts the board when this returns. */
	private onAbort(reason: string, thrown: unknown): void {
		// Without memory, the lines below call this again.
		if (this.isAborting) return;
		this.isAborting = true;
		this.print(`stopped: ${reason}`);
		if (thrown instanceof Error) this.print(thrown.stack ?? thrown.message);
		consoleFlush();
	}
}
