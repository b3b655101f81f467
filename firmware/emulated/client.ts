/** The firmware of an emulated board that is only a client. host/launcher/client-board.ts writes its key to its flash. */
import { Cluster } from "../../core/application/cluster";
import { Farewell } from "../../core/application/farewell";
import type { Host, Remote } from "../../core/application/host";
import { RemoteLink } from "../../core/application/remote-link";
import { Runtime } from "../../core/application/runtime";
import { DATAGRAM_BYTES, PROFILE_A } from "../../core/limits";
import { NATIVE_CIPHER } from "../../platform/native/cipher";
import { flashRead, print, restart, setTurn } from "../../platform/qemu/board";
import { BoardClock } from "../../platform/qemu/clock";
import { BoardEntropy } from "../../platform/qemu/entropy";
import { BoardNetwork } from "../../platform/qemu/network";
import { type Enrolment, parseContacts, parseEnrolment } from "../application/client/enrolment";
import { Program, say } from "./program";

const PORT = 7000;
const SETTINGS_BYTES_MAX = 512;

/** @returns the lines at the start of the flash: the enrolment, and the contacts */
function readSettings(): string[] {
	const bytes = new Uint8Array(SETTINGS_BYTES_MAX);
	flashRead(0, bytes, 0, bytes.length);
	return bytes.reduce((text, byte) => text + String.fromCharCode(byte), "").split("\n");
}

class EmulatedClient implements Host, Remote {
	readonly node = null;
	readonly limits = PROFILE_A;
	readonly clock = new BoardClock();
	readonly entropy = new BoardEntropy();
	readonly link = new RemoteLink();
	readonly remote = this;
	readonly id: number;
	readonly prefix: string;
	private readonly runtime = new Runtime(this);
	private readonly farewell = new Farewell();
	private readonly program = new Program();
	private readonly network = new BoardNetwork(PORT);
	private isWoken = false;
	private hasCluster = false;
	/** How long the program wants to sleep; 0 for not yet. */
	private sleepMs = 0;

	constructor(enrolment: Enrolment, contacts: string) {
		this.id = enrolment.key.user;
		this.prefix = enrolment.prefix;
		this.link.open(this, this.network, NATIVE_CIPHER, enrolment, parseContacts(contacts));
		this.link.isOnline = true;
	}

	start(): void {
		const board = this;
		this.program.start(
			class extends Cluster {
				constructor(options: object = {}) {
					if (board.hasCluster) throw new Error("a board has only one Cluster; pass the first one around");
					if (Object.keys(options).length > 0) throw new TypeError("a board that is only a client takes no options");
					super(board.runtime, true);
					board.hasCluster = true;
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

	sleep(milliseconds: number): void {
		this.sleepMs = milliseconds;
		this.farewell.begin(this.runtime, this.link);
	}

	/** @returns milliseconds until the next turn at the latest */
	private turn(): number {
		const { link, runtime } = this;
		this.isWoken = false;
		runtime.calls.tick(runtime.nowMs);
		link.receive(runtime.calls);
		const runtimeMs = runtime.turn();
		link.send();
		const idleMs = Math.min(runtimeMs, this.program.turn());
		if (this.sleepMs === 0) return this.isWoken ? 0 : idleMs;
		const farewellMs = this.farewell.endMs - runtime.nowMs;
		if (farewellMs <= 0) this.deepSleep();
		return this.isWoken ? 0 : Math.max(0, Math.min(idleMs, farewellMs));
	}

	/** As on a chip, the program stops, datagrams are lost, and waking is a new boot. */
	private deepSleep(): void {
		const { clock, network, sleepMs } = this;
		const wakeMs = clock.milliseconds() + sleepMs;
		const lost = new Uint8Array(DATAGRAM_BYTES);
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
