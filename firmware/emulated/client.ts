/** The firmware of an emulated board that is only a client. host/launcher/client-board.ts writes its key to its flash. */
import { Cluster } from "../../core/application/cluster";
import type { TimeSocket } from "../../core/application/host";
import { type ClusterOptions, checkClientOptions } from "../../core/application/options";
import { DATAGRAM_BYTES } from "../../core/limits";
import { RESET_DEEP_SLEEP } from "../../core/text/resets";
import { NATIVE_CIPHER } from "../../platform/native/cipher";
import { counter, flashRead, print, RESET_REASON, restart, setTurn } from "../../platform/qemu/board";
import { BoardClock } from "../../platform/qemu/clock";
import { BoardEntropy } from "../../platform/qemu/entropy";
import { BoardNetwork } from "../../platform/qemu/network";
import { SimulatedTimeServer } from "../../platform/simulated/time-server";
import { type Enrolment, parseContacts, parseEnrolment } from "../application/client/enrolment";
import { ClientHost } from "../application/client/host";
import { ClientSupervisor } from "../application/client/supervisor";
import { Program, say } from "./program";
import { RETAINED } from "./retained";

const PORT = 7000;
const SETTINGS_BYTES_MAX = 512;
/** How often the board looks whether it should sleep. */
const STEP_MS = 100;
/** A setting, because this board wakes by an ordinary restart. */
const SLEPT = "slept";

function takeResetReason(): number {
	const hasSlept = RETAINED.read(SLEPT) !== "";
	RETAINED.write(SLEPT, "");
	return hasSlept ? RESET_DEEP_SLEEP : counter(RESET_REASON);
}

/** @returns the lines at the start of the flash: the enrolment, and the contacts */
function readSettings(): string[] {
	const bytes = new Uint8Array(SETTINGS_BYTES_MAX);
	flashRead(0, bytes, 0, bytes.length);
	return bytes.reduce((text, byte) => text + String.fromCharCode(byte), "").split("\n");
}

class EmulatedClient extends ClientHost {
	readonly clock = new BoardClock();
	readonly entropy = new BoardEntropy();
	private readonly program = new Program((platform) => {
		const deepSleep = (milliseconds: number) => this.deepSleep(milliseconds);
		return new ClientSupervisor({ ...platform, deepSleep }, RETAINED, takeResetReason());
	});
	protected readonly supervisor = this.program.supervisor;
	private readonly network = new BoardNetwork(PORT);
	private isWoken = false;
	private hasCluster = false;
	private isAsleep = false;

	constructor(enrolment: Enrolment, contacts: string) {
		super();
		this.enrolment = enrolment;
		this.link.open(this, this.network, NATIVE_CIPHER, enrolment, parseContacts(contacts));
		this.link.isOnline = true;
	}

	get timeSocket(): TimeSocket {
		return new SimulatedTimeServer(this.program.wiring.platform);
	}

	start(): void {
		const board = this;
		this.program.start(
			class extends Cluster {
				constructor(options: ClusterOptions = {}) {
					if (board.hasCluster) throw new Error("a board has only one Cluster; pass the first one around");
					checkClientOptions(options);
					super(board.runtime, true);
					board.hasCluster = true;
					board.supervisor.attach(board.runtime, options);
				}
			},
		);
		say(`starts as client ${this.id}`);
		setTurn(() => this.turn());
	}

	print(text: string): void {
		say(text);
	}

	wake(): void {
		this.isWoken = true;
	}

	/** @returns milliseconds until the next turn at the latest */
	private turn(): number {
		this.isWoken = false;
		const idleMs = Math.min(this.exchange(), this.program.turn(), STEP_MS);
		if (!this.isAsleep) this.sleepIfDue();
		return this.isWoken ? 0 : idleMs;
	}

	/** As on a chip, the program stops, datagrams are lost, and waking is a new boot. */
	private deepSleep(sleepMs: number): void {
		const { clock, network } = this;
		const wakeMs = clock.milliseconds() + sleepMs;
		const lost = new Uint8Array(DATAGRAM_BYTES);
		this.isAsleep = true;
		RETAINED.write(SLEPT, "yes");
		print("firmware: stops the application");
		say(`sleeps for ${sleepMs} ms`);
		setTurn(() => {
			while (network.receive(lost) !== 0);
			const leftMs = wakeMs - clock.milliseconds();
			return leftMs > 0 ? Math.min(leftMs, 60_000) : restart();
		});
	}
}

export default function main(): void {
	const [enrolment, contacts] = readSettings();
	new EmulatedClient(parseEnrolment(enrolment), contacts).start();
}
