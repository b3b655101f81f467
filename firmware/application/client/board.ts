/** The whole firmware of an ESP32 that is only a client. It has no journal, so it can ask the leader as soon as it has an address. */
import config from "mc/config";
import Timer from "timer";
import type { OutputDriver, TimeSocket } from "../../../application/access/host.ts";
import { RESET_PIN, RESET_POWER_ON, RESET_SOFTWARE, RESET_USB } from "../../../core/text/resets.ts";
import { DeviceClock } from "../../../platform/moddable/clock.ts";
import { DeviceEntropy } from "../../../platform/moddable/entropy.ts";
import {
	consoleFlush,
	macAddress,
	multicastAddress,
	multicastJoin,
	multicastReceive,
} from "../../../platform/moddable/natives";
import { DeviceNetwork } from "../../../platform/moddable/network.ts";
import { deepSleep } from "../../../platform/moddable/sleep/natives";
import { NATIVE_CIPHER } from "../../../platform/native/cipher.ts";
import { CALM_MS } from "../../board/crashes.ts";
import { askForMembers, FLAG_RESPONSE, readMembers } from "../../board/discovery.ts";
import { DnsReader, HEADER_BYTES } from "../../board/dns.ts";
import { formatCluster, formatMac } from "../../board/identity.ts";
import { Settings } from "../../board/settings.ts";
import { messageOf } from "../../board/text.ts";
import { CHIP, marked, supervisorOfBoot, timeSocketOf } from "../chip.ts";
import { OUTPUTS } from "../outputs.ts";
import { type Adoptee, ClientConsole } from "./console.ts";
import { CONTACTS, contactsText, ENROLMENT, type Enrolment, parseContacts, parseEnrolment } from "./enrolment.ts";
import { ClientHost } from "./host.ts";
import { WakingStation } from "./station.ts";
import { ClientSupervisor } from "./supervisor.ts";

const STEP_MS = 20;
/** A repeating timer is not freed after its call, so each turn can schedule the next one. */
const REPEAT_MS = 60_000;
/** Between two searches by mDNS. The board listens for so long after each. */
const SEARCH_MS = 2000;
/** After a request of `balsa adopt`. That is longer than the program waits for the cluster between two requests. */
const AWAKE_MS = 130_000;
/** After a start by a person or by `balsa adopt`. A chip's own USB port is gone while it sleeps, so nothing could reach it otherwise. */
const WELCOME_MS = 20_000;

function flushAndSleep(milliseconds: number): void {
	consoleFlush();
	deepSleep(milliseconds);
}

export function clientSupervisor(): ClientSupervisor {
	return supervisorOfBoot(
		(store, reason) => new ClientSupervisor({ ...CHIP, deepSleep: flushAndSleep }, store, reason),
	);
}

function mayHaveVisitor({ failedWakings, resetReason }: ClientSupervisor): boolean {
	return failedWakings === 0 && [RESET_POWER_ON, RESET_PIN, RESET_USB, RESET_SOFTWARE].includes(resetReason);
}

function ownMac(): string {
	const bytes = new Uint8Array(6);
	macAddress(bytes);
	return formatMac(bytes);
}

export class ClientBoard extends ClientHost implements Adoptee {
	readonly clock = new DeviceClock();
	readonly entropy = new DeviceEntropy();
	protected readonly supervisor = clientSupervisor();
	readonly mac = ownMac();
	readonly store = this.supervisor.store;
	readonly settings = new Settings(this.store);
	/** The setting at the boot. */
	private readonly enrolledAs = this.store.read(ENROLMENT);
	private readonly terminal = new ClientConsole(this);
	private readonly timer = Timer.set(() => this.turn(), 0, REPEAT_MS);
	private station: WakingStation | null = null;
	/** The address with which the board has joined the group of mDNS, and when it may search again. */
	private searchAddress = "";
	private searchMs = 0;
	/** The index of the leader when the contacts were saved last. */
	private savedLeader = 0;
	/** The board does not sleep before this time. */
	private awakeMs = mayHaveVisitor(this.supervisor) ? Number(config["welcomeMs"] ?? WELCOME_MS) : 0;

	get address(): string {
		return this.station?.joinedAddress ?? "";
	}

	get outputs(): OutputDriver {
		return OUTPUTS;
	}

	get timeSocket(): TimeSocket {
		return timeSocketOf(this);
	}

	start(): void {
		const { enrolledAs, settings, store } = this;
		Timer.set(() => this.supervisor.calm(), CALM_MS, CALM_MS);
		Timer.set(() => this.step(), STEP_MS, STEP_MS);
		try {
			settings.checkVersion();
			// Start the radio first: the hardware's random bits need its noise.
			this.station = new WakingStation(settings.ssid, settings.password, settings.fixedAddress);
			if (enrolledAs === "") throw new Error("it has no key; run `balsa adopt --client`");
			const [enrolment, contacts] = [parseEnrolment(enrolledAs), parseContacts(store.read(CONTACTS))];
			this.link.open(this, new DeviceNetwork(settings.port, () => this.turn()), NATIVE_CIPHER, enrolment, contacts);
			this.enrolment = enrolment;
		} catch (error) {
			this.print(`the client on ${this.mac} does not start: ${messageOf(error)}`);
		}
	}

	print(line: string): void {
		this.terminal.print(marked(line));
	}

	wake(): void {
		Timer.schedule(this.timer, 0, REPEAT_MS);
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
			this.supervisor.plan();
			CHIP.restart();
		});
	}

	protected override beforeSleep(): void {
		this.station?.leaveNote();
	}

	private turn(): void {
		Timer.schedule(this.timer, this.exchange(), REPEAT_MS);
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
		if (nowMs >= this.awakeMs) this.sleepIfDue();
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
			this.wake();
		});
	}

	/** Lets the next boot ask the leader first. It writes only after an election or a move. */
	private saveContacts(): void {
		const { link } = this;
		const place = link.client?.leader.place ?? -1;
		if (place < 0 || (place === this.savedLeader && !link.hasMoved) || this.runtime.calls.count > 0) return;
		this.savedLeader = place;
		link.hasMoved = false;
		this.supervisor.noteIfPossible(contactsText(link.contacts), CONTACTS);
	}
}
