/** The whole firmware of an ESP32 that is only a client. It has no journal, so it can ask the leader as soon as it has an address. */
import Timer from "timer";
import { Farewell } from "../../../core/application/farewell";
import type { Host, Remote } from "../../../core/application/host";
import { RemoteLink } from "../../../core/application/remote-link";
import { Runtime } from "../../../core/application/runtime";
import { PROFILE_A } from "../../../core/limits";
import { DeviceClock } from "../../../platform/moddable/clock";
import { DeviceEntropy } from "../../../platform/moddable/entropy";
import {
	consoleFlush,
	macAddress,
	multicastAddress,
	multicastJoin,
	multicastReceive,
	restart,
} from "../../../platform/moddable/natives";
import { DeviceNetwork } from "../../../platform/moddable/network";
import { deepSleep } from "../../../platform/moddable/sleep/natives";
import { Station } from "../../../platform/moddable/station";
import { NATIVE_CIPHER } from "../../../platform/native/cipher";
import { askForMembers, FLAG_RESPONSE, readMembers } from "../../esp32/discovery";
import { DnsReader, HEADER_BYTES } from "../../esp32/dns";
import { formatCluster, formatMac } from "../../esp32/identity";
import { Settings } from "../../esp32/settings";
import { messageOf } from "../../esp32/text";
import { crashesOfBoot, noteIfPossible } from "../rescue";
import { type Adoptee, ClientConsole } from "./console";
import { CONTACTS, contactsText, ENROLMENT, type Enrolment, parseContacts, parseEnrolment } from "./enrolment";

const STEP_MS = 20;
/** A repeating timer is not freed after its call, so each turn can schedule the next one. */
const REPEAT_MS = 60_000;
/** Between two searches by mDNS. The board listens for so long after each. */
const SEARCH_MS = 2000;
/** After a request of `balsa adopt`. That is longer than the program waits for the cluster between two requests. */
const AWAKE_MS = 130_000;
/** After a start by a person or by `balsa adopt`. A chip's own USB port is gone while it sleeps, so nothing could reach it otherwise. */
const WELCOME_MS = 20_000;

function ownMac(): string {
	const bytes = new Uint8Array(6);
	macAddress(bytes);
	return formatMac(bytes);
}

export class ClientBoard implements Host, Remote, Adoptee {
	readonly node = null;
	readonly limits = PROFILE_A;
	readonly clock = new DeviceClock();
	readonly entropy = new DeviceEntropy();
	readonly link = new RemoteLink();
	readonly runtime = new Runtime(this);
	readonly mac = ownMac();
	readonly store = crashesOfBoot().store;
	readonly settings = new Settings(this.store);
	/** The setting at the boot. */
	private readonly enrolledAs = this.store.read(ENROLMENT);
	private readonly terminal = new ClientConsole(this);
	private readonly timer = Timer.set(() => this.turn(), 0, REPEAT_MS);
	private station: Station | null = null;
	private enrolment: Enrolment | null = null;
	/** The address with which the board has joined the group of mDNS, and when it may search again. */
	private searchAddress = "";
	private searchMs = 0;
	/** The index of the leader when the contacts were saved last; -1 if they may have changed since. */
	private savedLeader = 0;
	/** How long the program wants to sleep; 0 for not yet. */
	private sleepMs = 0;
	private readonly farewell = new Farewell();
	private awakeMs = /power-on|reset pin|USB|software/.test(crashesOfBoot().reason) ? WELCOME_MS : 0;

	get remote(): Remote {
		return this;
	}

	get id(): number {
		return this.enrolment?.key.user ?? 0;
	}

	get prefix(): string {
		return this.enrolment?.prefix ?? "";
	}

	get address(): string {
		return this.station?.joinedAddress ?? "";
	}

	start(): void {
		const { enrolledAs, settings, store } = this;
		(globalThis as { abort?: unknown }).abort = (reason: string, thrown: unknown) => this.onAbort(reason, thrown);
		Timer.set(() => this.step(), STEP_MS, STEP_MS);
		try {
			settings.checkVersion();
			// Start the radio first: the socket needs its IP stack, and the hardware's random bits need its noise.
			this.station = new Station(settings.ssid, settings.password, settings.fixedAddress);
			if (enrolledAs === "") throw new Error("it has no key; run `balsa adopt --client`");
			const [enrolment, contacts] = [parseEnrolment(enrolledAs), parseContacts(store.read(CONTACTS))];
			this.link.open(this, new DeviceNetwork(settings.port, () => this.turn()), NATIVE_CIPHER, enrolment, contacts);
			this.enrolment = enrolment;
		} catch (error) {
			this.print(`the client on ${this.mac} does not start: ${messageOf(error)}`);
		}
	}

	print(line: string): void {
		this.terminal.print(line);
	}

	wake(): void {
		Timer.schedule(this.timer, 0, REPEAT_MS);
	}

	sleep(milliseconds: number): void {
		this.sleepMs = milliseconds;
		this.farewell.begin(this.runtime, this.link);
	}

	setNetwork(ssid: string, password: string): void {
		this.settings.setNetwork(ssid, password);
		this.station?.join(ssid, password);
	}

	stayAwake(): void {
		this.awakeMs = this.runtime.nowMs + AWAKE_MS;
	}

	commit(): void {
		this.awakeMs = this.runtime.nowMs + WELCOME_MS;
		// The request is repeated if the restart has swallowed its response.
		if (this.store.read(ENROLMENT) === this.enrolledAs) return;
		Timer.set(() => {
			crashesOfBoot().plan();
			consoleFlush();
			restart();
		});
	}

	private turn(): void {
		const { link, runtime } = this;
		runtime.calls.tick(runtime.nowMs);
		link.receive(runtime.calls);
		const idleMs = runtime.turn();
		link.send();
		Timer.schedule(this.timer, idleMs, REPEAT_MS);
	}

	/** In steady state it allocates nothing. */
	private step(): void {
		const { address, enrolment, link } = this;
		const { nowMs } = this.runtime;
		this.terminal.step();
		if (enrolment === null) return;
		if (link.isOnline !== Boolean(address)) this.wake();
		link.isOnline = Boolean(address);
		if (address && nowMs >= this.searchMs && link.isLost) this.search(nowMs);
		const datagram = nowMs < this.searchMs ? multicastReceive() : undefined;
		if (datagram !== undefined) this.readRumour(new DnsReader(new Uint8Array(datagram)), enrolment);
		this.saveContacts();
		if (this.sleepMs === 0 || nowMs < this.farewell.endMs || nowMs < this.awakeMs) return;
		consoleFlush();
		deepSleep(this.sleepMs);
	}

	private search(nowMs: number): void {
		if (this.searchAddress !== this.address && multicastJoin()) this.searchAddress = this.address;
		this.searchMs = nowMs + SEARCH_MS;
		askForMembers();
	}

	private readRumour(reader: DnsReader, enrolment: Enrolment): void {
		const [, flags, questions, answers] = [reader.short(), reader.short(), reader.short(), reader.short()];
		if ((flags & FLAG_RESPONSE) === 0 || questions !== 0) return;
		reader.at = HEADER_BYTES;
		readMembers(reader, answers, formatCluster(enrolment), (id, port) => {
			this.link.learn({ id, address: multicastAddress(), port });
			this.savedLeader = -1;
			this.wake();
		});
	}

	/** Lets the next boot ask the leader first. It writes only after an election or a search. */
	private saveContacts(): void {
		const { link } = this;
		const place = link.client?.leader.place ?? -1;
		if (place < 0 || place === this.savedLeader || this.runtime.calls.count > 0) return;
		this.savedLeader = place;
		noteIfPossible(CONTACTS, contactsText(link.contacts));
	}

	/** XS restarts the board unless this returns false. A `put` that nobody awaits fails in every outage, and must not do that. */
	private onAbort(reason: string, thrown: unknown): unknown {
		const isRejection = reason === "unhandled rejection";
		if (isRejection) this.print(`nobody has caught ${messageOf(thrown)}`);
		else if (thrown instanceof Error) this.print(`stopped: ${thrown.stack ?? thrown.message}`);
		return isRejection ? false : consoleFlush();
	}
}
