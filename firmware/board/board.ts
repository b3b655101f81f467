/**
 * One ESP32 as a node: its settings, its network, its console, and the turns of its replica. The node starts only on the
 * board that its flash is bonded to. On any other board only console and Wi-Fi run, and the console says why.
 */
import config from "mc/config";
import Timer from "timer";
import { NOBODY } from "../../core/configuration.ts";
import type { Identity } from "../../core/journal/identity.ts";
import { readSecrets } from "../../core/journal/secret.ts";
import { isFromAnotherVersion, READY, STARTING, statusName, UNFORMATTED } from "../../core/journal/status.ts";
import { DATAGRAM_BYTES, type Limits, PROFILE_M } from "../../core/limits.ts";
import type { Flash, Network, Trace } from "../../core/ports.ts";
import { DONE, reasonName } from "../../core/reasons.ts";
import { Bystander } from "../../core/replica/bystander.ts";
import type { Member } from "../../core/replica/member.ts";
import type { NodePorts } from "../../core/replica/node-ports.ts";
import { Replica } from "../../core/replica/replica.ts";
import { between, type Slices } from "../../core/slices.ts";
import { DeviceClock } from "../../platform/moddable/clock.ts";
import { DeviceEntropy } from "../../platform/moddable/entropy.ts";
import { DeviceFlash } from "../../platform/moddable/flash.ts";
import { DeviceGauges } from "../../platform/moddable/gauges.ts";
import {
	consoleFlush,
	freeBytes,
	heapBytes,
	heapUsedBytes,
	macAddress,
	milliseconds,
	multicastJoin,
	radioChannel,
	random32,
} from "../../platform/moddable/natives";
import { DeviceNetwork } from "../../platform/moddable/network.ts";
import { Station } from "../../platform/moddable/station.ts";
import { NATIVE_CIPHER } from "../../platform/native/cipher.ts";
import { NATIVE_FIRMWARE } from "../../platform/native/firmware.ts";
import { ConsoleTrace } from "../shared/events.ts";
import { type AbortHook, printAbort, restartNow } from "./abort.ts";
import { countBoot } from "./boot-count.ts";
import { CALM_MS, type Crashes } from "./crashes.ts";
import { Discovery } from "./discovery.ts";
import { checkNew, formatJoiner, formatMember } from "./format.ts";
import { expectsDatagrams, heardLine, hearsNobody, progressOf } from "./heard.ts";
import { drawCluster, formatCluster, formatMac, parseAddress, parseMac } from "./identity.ts";
import { followReturn, journalOwner, refusalStatus, statusWords } from "./journal-owner.ts";
import { keysLine, parseKey, writeKey } from "./key.ts";
import { followOrder, passwordAge, stayTogether } from "./networks.ts";
import { LIGHT_FOLLOWER, LIGHT_LEADER, LIGHT_NO_LEADER, LIGHT_NO_NODE, LIGHT_STEP_MS, Panel } from "./panel.ts";
import { continueRecovery, objectionTo, recoverByForce, survey } from "./recovery.ts";
import { checkedLine } from "./serial/checked-line.ts";
import type { Actions } from "./serial/console.ts";
import { Serial } from "./serial/serial.ts";
import { ADMITTED, admissionName, NEW_BOARD, Settings } from "./settings.ts";
import { SparePath } from "./spare-path.ts";
import { sendSyslog } from "./syslog.ts";
import { Task } from "./task.ts";
import { bytesOf, messageOf } from "./text.ts";

/** How often the board looks at the console and at mDNS. The UART's buffer of 1,024 bytes fills in 89 ms at the earliest. */
const STEP_MS = 20;
/** The longest sleep of the replica. One turn a minute costs nothing. */
const TURN_MS_MAX = 60_000;
/** An access point may forget its clients without telling them. So a board that has heard no member for this time joins again. */
const SILENCE_MS = 120_000;

function freeLine(): string {
	return `${freeBytes(0)} bytes (${freeBytes(1)} at least), largest block ${freeBytes(2)}, stack ${freeBytes(3)} at least`;
}

function lightOf(member: Member | null): number {
	if (member === null) return LIGHT_NO_NODE;
	const { leader, self } = member.raft;
	if (leader === NOBODY) return LIGHT_NO_LEADER;
	return leader === self ? LIGHT_LEADER : LIGHT_FOLLOWER;
}

function devicePorts(network: Network, flash: Flash, trace: Trace): NodePorts {
	return {
		network,
		flash,
		clock: new DeviceClock(),
		entropy: new DeviceEntropy(),
		trace,
		gauges: new DeviceGauges(),
		cipher: NATIVE_CIPHER,
		firmware: NATIVE_FIRMWARE,
		integrityOnly: config["integrityOnly"] === "1",
		startsInSlices: true,
		...(network instanceof SparePath && { spare: network }),
	};
}

export class Board implements Actions {
	readonly settings: Settings;
	readonly mac: string;
	readonly limits: Limits;
	protected readonly kind: typeof Replica;
	station: Station | null = null;
	protected readonly crashes: Crashes;
	private readonly task = new Task();
	private readonly serial = new Serial(this, this.task);
	private readonly discovery = new Discovery(this);
	private readonly trace = new ConsoleTrace((line) => this.log(line));
	private panel: Panel | null = null;
	/** The address that the last step saw. */
	private lastAddress = "";
	private slowStepMs = 0;
	/** When the board next asks whether it hears any member. */
	private listenMs = SILENCE_MS;
	private openedFlash: DeviceFlash | null = null;
	/** The node's state, as `show` prints it. */
	private state = "starting";
	/** The status of the journal that `state` tells. */
	private journalStatus = STARTING;
	private network: DeviceNetwork | null = null;
	node: Replica | null = null;
	private turnTimer: Timer | null = null;

	/**
	 * @param kind the class that runs these limits
	 * @param crashes if the caller has counted this boot, and handles the aborts of XS
	 */
	constructor(kind = Replica, limits = PROFILE_M, crashes?: Crashes) {
		this.kind = kind;
		this.limits = limits;
		const mac = new Uint8Array(6);
		macAddress(mac);
		this.mac = formatMac(mac);
		// Before the store opens, which fails if another firmware has left its own there.
		if (crashes === undefined) (globalThis as AbortHook).abort = (reason, thrown) => this.onAbort(reason, thrown);
		this.crashes = crashes ?? countBoot();
		this.settings = new Settings(this.crashes.store);
	}

	get address(): string {
		return this.station?.joinedAddress ?? "";
	}

	get leader(): number {
		const raft = this.node?.member?.raft;
		return raft === undefined || raft.leader === NOBODY ? 0 : raft.slots.ids[raft.leader];
	}

	start(): void {
		this.log(`balsa on ${this.mac}, started by ${this.crashes.reason}; try help`);
		try {
			if (config["ledPin"] !== undefined || config["buttonPin"] !== undefined) this.panel = new Panel();
		} catch (error) {
			this.log(`no LED and no button: ${messageOf(error)}`);
		}
		Timer.set(() => this.step(), STEP_MS, STEP_MS);
		const { count, pauseMs } = this.crashes;
		if (pauseMs > 0) {
			this.state = `pauses for ${pauseMs / 1000} s after ${count} crashes in a row; \`restart\` tries at once`;
			this.log(`node ${this.state}`);
		}
		this.startAfter(pauseMs);
	}

	protected startAfter(pauseMs: number): void {
		Timer.set(() => this.startWhenFree(), pauseMs);
		Timer.set(() => this.crashes.calm(), pauseMs + CALM_MS);
	}

	private startWhenFree(): void {
		if (this.task.isBusy) Timer.set(() => this.startWhenFree(), STEP_MS);
		else this.startRadioAndNode();
	}

	private startRadioAndNode(): void {
		try {
			this.settings.checkVersion();
			this.takeNetworkOfBuild();
			// Without enough memory ESP-IDF restarts the board and says nothing.
			this.log(`the radio starts; if the board restarts now, this was too little: ${freeLine()}`);
			consoleFlush();
			// Start the radio first: the node needs its IP stack, and the hardware's random bits need its noise.
			this.startRadio();
			this.startNode();
		} catch (error) {
			// Do not restart: the flash would have the same error again.
			this.state = `stopped: ${messageOf(error)}`;
			this.log(`the node does not start: ${messageOf(error)}`);
		}
	}

	protected startRadio(): void {
		this.station = new Station(this.settings.ssid, this.settings.password, this.settings.fixedAddress);
		this.station.use(this.settings.networks);
		if (!this.station.isAwake) this.log("the radio sleeps between beacons, so datagrams may be late");
	}

	protected makeNode(ports: NodePorts): Replica {
		return new this.kind(ports, this.limits);
	}

	private startNode(): void {
		try {
			this.admit();
		} catch (error) {
			this.answerStatus(refusalStatus(this.settings, this.flash));
			throw error;
		}
		this.network = this.openNetwork(() => this.turn());
		this.node = this.makeNode(devicePorts(this.network, this.flash, this.trace));
		this.state = "starting";
		this.turnTimer = Timer.set(() => this.turn(), 0, 1);
	}

	/** @throws Error unless this board may run the node in its flash */
	private admit(): void {
		const { flash, limits, mac, settings } = this;
		continueRecovery(settings, flash, limits, mac);
		followReturn(settings, flash, limits, mac);
		const admission = settings.adoption ?? settings.admit(this.journalOf(), mac);
		if (admission !== ADMITTED && admission !== NEW_BOARD) throw new Error(admissionName(admission));
	}

	/** Tells `balsa status` why no node runs. It writes nothing. */
	private answerStatus(status: number): void {
		if (status === READY) return;
		const inbox = new Uint8Array(DATAGRAM_BYTES);
		const answer = () => bystander.drain(inbox) || Timer.set(answer);
		this.network = new DeviceNetwork(this.settings.port, answer);
		const bystander: Bystander = new Bystander(
			devicePorts(this.network, this.flash, this.trace),
			this.limits,
			status,
			null,
		);
		this.log(`node answers its status only: ${statusName(status)}`);
	}

	private openNetwork(onReadable: () => void): DeviceNetwork {
		const { port, spareChannel } = this.settings;
		if (spareChannel === 0 || this.station === null || this.spareObstacle() !== "")
			return new DeviceNetwork(port, onReadable);
		const path = new SparePath(port, onReadable, this, spareChannel);
		if (path.isOpen) this.station.meet(spareChannel, path);
		return path;
	}

	private get spare(): SparePath | null {
		return this.network instanceof SparePath ? this.network : null;
	}

	/** @returns why the spare path would be unsafe, or "". The Wi-Fi password does not protect it */
	private spareObstacle(): string {
		if (config["integrityOnly"] === "1") return "with integrityOnly, anybody in range could read the data";
		return readSecrets(this.flash).length === 0 ? "it needs a cluster key; see `key` in help" : "";
	}

	private spareLine(): string {
		const channel = this.settings.spareChannel;
		const { spare } = this;
		if (spare !== null) return spare.describe() + (channel === spare.channel ? "" : "; a change waits for the restart");
		if (channel === 0) return "off";
		if (this.node === null) return "does not work: no node runs";
		if (this.station === null) return "does not work: the program has the option radio";
		return `does not work: ${this.spareObstacle() || "it waits for the restart"}`;
	}

	private noteState({ journalStatus, member }: Replica): void {
		this.journalStatus = journalStatus;
		if (member !== null && this.station !== null) member.requests.wifi = this;
		this.trace.ids = member?.raft.slots.ids ?? null;
		if (journalStatus === STARTING) this.state = "starting";
		else if (member === null) this.state = `answers its status only: ${statusWords(journalStatus)}`;
		else this.state = `running: ${member.journal.id}.${member.journal.incarnation}, boot ${member.journal.bootEpoch}`;
		const found = member === null ? "" : `, term ${member.journal.term}, log to ${member.journal.lastIndex}`;
		this.log(`node ${this.state}${found}`);
	}

	/** Runs when datagrams wait, or when the time has come that the last turn asked for. */
	protected turn(): void {
		this.turnNode();
	}

	/** For a subclass, because a method with `super` does not become compact code. */
	protected turnNode(): void {
		if (this.node === null || this.turnTimer === null) return;
		const waitMs = Math.min(TURN_MS_MAX, Math.ceil(this.node.turn()));
		// A node that has forgotten a promise stops, and returns in its next incarnation, without a restart.
		if (this.node.journalStatus !== this.journalStatus) this.noteState(this.node);
		// A repeating timer is not freed after its call, so each turn can schedule the next one.
		Timer.schedule(this.turnTimer, waitMs, TURN_MS_MAX);
	}

	/** Does all that the board does besides the node's turns. In steady state it allocates nothing. */
	private step(): void {
		const nowMs = milliseconds();
		this.serial.step(nowMs);
		const { address } = this;
		if (address !== this.lastAddress) this.onAddress(address);
		this.network?.step(nowMs);
		const member = this.node?.member ?? null;
		// The SDK's engine would copy a literal "" each time.
		if (member !== null && address) this.discovery.step(member, nowMs);
		if (nowMs >= this.slowStepMs) this.slowStep(member, nowMs);
	}

	/** Does what counts in seconds. It runs only as often as the LED can change. */
	private slowStep(member: Member | null, nowMs: number): void {
		const { panel } = this;
		this.slowStepMs = nowMs - (nowMs % LIGHT_STEP_MS) + LIGHT_STEP_MS;
		if (panel?.wasHeld(nowMs) && this.settings.isKnown) {
			this.log("the button was held: the board forgets its network, and keeps its journal");
			this.setNetwork("", "");
			this.setFixedAddress("");
			this.restart();
		}
		panel?.show(lightOf(member), nowMs);
		if (member === null) return;
		if (nowMs >= this.listenMs && this.lastAddress) this.rejoinIfAlone(member, nowMs);
		if (this.station?.other) stayTogether(this, member, this.spare, nowMs);
	}

	private rejoinIfAlone(member: Member, nowMs: number): void {
		this.listenMs = nowMs + SILENCE_MS;
		if (this.station === null) return;
		if (hearsNobody(member, SILENCE_MS)) {
			this.log(`no member was heard for ${SILENCE_MS / 1000} s, so the board joins the network again`);
			this.station.rejoin();
		} else if (this.spare?.hasUdpSince(nowMs - SILENCE_MS) === false && expectsDatagrams(member)) {
			this.log(`only the spare path has worked for ${SILENCE_MS / 1000} s, so the board joins the network again`);
			this.station.reassociate();
		}
	}

	private onAddress(address: string): void {
		this.lastAddress = address;
		this.listenMs = milliseconds() + SILENCE_MS;
		if (this.spare !== null) this.spare.peers.address = address === "" ? 0 : parseAddress(address);
		if (address === "") return this.log("left the network");
		if (!multicastJoin()) this.log("mDNS does not work: lwIP refuses its socket or its group");
		this.discovery.announce();
		// The syslog server has missed all earlier lines.
		this.log(`joined the network as ${address}; started by ${this.crashes.reason}; node ${this.state}`);
	}

	get flash(): DeviceFlash {
		this.openedFlash ??= new DeviceFlash();
		return this.openedFlash;
	}

	/** @returns the identity in the partition's journal, null when it is blank; throws when it cannot be read */
	private journalOf(): Identity | null {
		return journalOwner(this.flash);
	}

	/** A board without a network saves the one that its build names with `ssid` and `password`. */
	private takeNetworkOfBuild(): void {
		const { password = "", ssid = "" } = config;
		if (ssid === "" || this.settings.ssid !== "") return;
		try {
			if (typeof ssid !== "string" || typeof password !== "string") throw new Error("give ssid and password as text");
			this.settings.setNetwork(ssid, password);
		} catch (error) {
			this.log(`the network of the build is not used: ${messageOf(error)}`);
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
			`network    ${this.networkNames.join(" or ") || "none"}, connection ${radio?.connection ?? 0}, address ${radio?.address || "none"}`,
			`           failed attempts ${radio?.reconnector.failures ?? 0}, losses ${radio?.reconnector.losses ?? 0}`,
			`port       ${this.settings.port}`,
			`journal    ${this.journalLine()}`,
			`node       ${this.state}${progressOf(this.node)}`,
			`busy with  ${this.task.text}`,
			`memory     ${heapUsedBytes()} of ${heapBytes()} bytes of XS`,
			`free       ${freeLine()}`,
			`heard      ${this.node === null ? "nobody: no node runs" : heardLine(this.node)}`,
			`datagrams  ${this.network?.losses() ?? "none"}`,
			`console    ${this.serial.linesLost} lines lost`,
			`syslog     ${this.settings.syslog || "off"}`,
			`spare path ${this.spareLine()}`,
		];
	}

	setNetwork(ssid: string, password: string): void {
		this.settings.setNetwork(ssid, password);
		this.station?.join(ssid, password);
	}

	/** The one that the board has joined comes first. */
	private get networks(): string[] {
		return (this.station?.joinedAddress ? this.station : this.settings).networks;
	}

	private get networkNames(): string[] {
		return this.networks.filter((_, at) => at % 2 === 0);
	}

	listNetworks(): Uint8Array {
		return bytesOf(checkedLine(this.networkNames.concat(passwordAge(this.settings, this.networks))));
	}

	followOrder(order: Uint8Array): number {
		return followOrder(this, order);
	}

	passOn(order: Uint8Array): string[] {
		const raft = this.node?.member?.raft;
		if (!raft) return [];
		const reason = this.followOrder(order);
		if (reason !== DONE) throw new Error(reasonName(reason));
		const taken = (this.spare?.peers.passOn(order) ?? 0) | (1 << raft.self);
		return [`taken ${taken}`, `slots ${raft.configuration.ids.slice(0, raft.configuration.count).join()}`];
	}

	private get wantsSpare(): boolean {
		return String(config["sparePath"]) === "1" && this.station !== null && !this.spareObstacle();
	}

	get wantedChannel(): number {
		return this.wantsSpare ? radioChannel() : 0;
	}

	setSyslog(server: string): void {
		this.settings.setSyslog(server);
		this.log(`syslog ${server || "off"}`);
	}

	setSpareChannel(channel: number): void {
		const obstacle = channel === 0 ? "" : this.spareObstacle();
		if (obstacle !== "") throw new Error(`no spare path: ${obstacle}`);
		this.settings.setSpareChannel(channel);
	}

	setFixedAddress(text: string): void {
		this.settings.setFixedAddress(text);
	}

	/** The bond stays, so a board that was a member returns only in a later incarnation. */
	*wipe(mac: string): Slices<string> {
		if (parseMac(mac) !== this.mac) throw new Error(`this board is ${this.mac}`);
		this.settings.checkVersion();
		const { flash } = this;
		this.node = null;
		this.journalStatus = UNFORMATTED;
		this.state = "stopped: its journal was wiped";
		for (let place = 0; place < flash.size; place += flash.sectorSize) {
			flash.erase(place);
			yield place / flash.size;
		}
		this.settings.abandonAdoption();
		return "the journal is blank; next: `format` or `join`";
	}

	format(cluster: string, node: string, members: string, waits: boolean): Slices<string> {
		checkNew(this);
		return formatMember(this, cluster === "new" ? drawCluster(random32) : cluster, node, members, [], waits);
	}

	join(cluster: string, node: string, port: string): Slices<string> {
		return formatJoiner(this, cluster, node, port);
	}

	setKey(key: string): string {
		this.settings.checkVersion();
		if (isFromAnotherVersion(this.journalStatus)) throw new Error(statusWords(this.journalStatus));
		writeKey(this.flash, parseKey(key));
		this.settings.endWait();
		return `${keysLine(this.flash)}; restart to use it`;
	}

	bind(node: string): string {
		const identity = this.journalOf();
		if (identity === null) throw new Error("the journal is blank");
		if (node !== String(identity.id)) throw new Error(`the journal is of node ${identity.id}`);
		this.settings.bind(identity, this.mac);
		// The meeting channel is no part of the journal, and the board cannot know which one the others have.
		const lacksSpare = this.wantsSpare && this.settings.spareChannel === 0;
		const note = lacksSpare ? ". The spare path is off: first type `spare CHANNEL`, the same on every board" : "";
		return `node ${identity.id} belongs to this board; restart to begin${note}`;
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
		this.node = null;
		this.state = "stopped for a recovery by force";
		this.task.begin("recovery by force", this.replaceNode(identity));
		return `node ${identity.id}.${identity.incarnation} begins the new cluster ${formatCluster(identity)}; the board restarts`;
	}

	private *replaceNode(identity: Identity): Slices<void> {
		// The console's call still refers to the node, whose memory is needed now.
		yield 0;
		try {
			yield* between(0, 1, recoverByForce(this.settings, this.flash, this.limits, identity, this.mac));
		} catch (error) {
			this.log(`the recovery failed: ${messageOf(error)}`);
		}
		this.restart();
	}

	restart(): void {
		this.crashes.plan();
		restartNow();
	}

	restartSoon(): void {
		Timer.set(() => this.restart(), 0);
	}

	/** Prints an event, and sends it to the syslog server. Answers of the console do not come here. */
	protected log(line: string): void {
		this.serial.print(line);
		const server = this.lastAddress === "" ? "" : this.settings.syslog;
		if (server !== "") sendSyslog(server, this.mac, line);
	}

	private onAbort(reason: string, thrown: unknown): void {
		// If the next line finds no memory, XS calls the hook again.
		(globalThis as AbortHook).abort = restartNow;
		printAbort({ print: (line) => this.log(line) }, reason, thrown);
		restartNow();
	}
}
