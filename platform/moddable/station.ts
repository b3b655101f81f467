/**
 * The Wi-Fi station of a node. It never gives up, and the node runs without a connection. The SDK's own `setup/network`
 * would wait for an address at the start.
 */
import WiFi from "embedded:network/interface/wifi";
import Timer from "timer";
import type { Radio } from "./backoff.ts";
import { CONNECTING, IDLE, Reconnector } from "./backoff.ts";
import { type Hints, Meeting } from "./meeting.ts";
import { keepRadioAwake, milliseconds, radioAccessPoint, radioIsJoining, radioJoin, setNameServer } from "./natives";

/** Time between steps without a network to join: there is nothing to do until `join` names one. */
const IDLE_MS = 3_600_000;
/** The SDK has no event for the end of a short scan, nor for a failure of `joinAt`. */
const POLL_MS = 20;

/** The network that the station is not trying now. The last three fields belong to firmware/board/networks.ts. */
interface Other {
	ssid: string;
	password: string;
	/** True if the settings have the two networks in the present order. */
	isSaved: boolean;
	/** How often the board has looked for its leader in vain, and when it does so next, or 0. */
	tries: number;
	tryMs: number;
}

export class Station implements Radio {
	readonly reconnector: Reconnector;
	/** False if the modem sleeps between beacons, which delays datagrams. */
	readonly isAwake: boolean;
	/** The IPv4 address in dotted form while the station is joined, else "". Unlike `address`, it allocates nothing. */
	joinedAddress = "";
	private readonly wifi: WiFi;
	private ssid: string;
	private password: string;
	private readonly timer: Timer;
	/** These two take no memory on a board that calls neither `meet` nor `joinAt`. */
	declare private meeting?: Meeting;
	declare private bssid?: Uint8Array;
	/** @internal */
	declare other?: Other | undefined;

	/**
	 * Starts the IP stack and the radio, which every other use of the network needs.
	 * @param ssid name of the network to join, "" for none yet
	 * @param fixed address, mask, gateway and name server with spaces between them; "" to ask the router. Without the
	 * last, the gateway is the name server
	 */
	constructor(ssid: string, password: string, fixed = "") {
		this.ssid = ssid;
		this.password = password;
		this.reconnector = new Reconnector(this);
		// The SDK calls this in the middle of its own work, so only schedule a step here.
		this.wifi = new WiFi({ onChanged: () => Timer.schedule(this.timer, 0, 1) });
		if (fixed !== "") {
			const [address, mask, gateway, nameServer = gateway] = fixed.split(" ");
			this.wifi.configure({ static: { address, mask, gateway } });
			setNameServer(nameServer);
		}
		this.isAwake = keepRadioAwake();
		this.timer = Timer.set(() => this.step(), 0, 1);
	}

	get connection(): number {
		const { connection } = this.wifi;
		if (connection > IDLE || this.bssid === undefined) return connection;
		// The SDK learns of `joinAt` only a moment after it has succeeded.
		return radioIsJoining() || radioAccessPoint(this.bssid) > 0 ? CONNECTING : connection;
	}

	/** The station's IPv4 address in dotted form, "" while there is none. */
	get address(): string {
		return this.wifi.address ?? "";
	}

	/** Changes to another network, or to none with "". The same one again changes nothing. */
	join(ssid: string, password: string): void {
		if (this.other) this.other = undefined;
		if (ssid === this.ssid && password === this.password) return;
		this.ssid = ssid;
		this.password = password;
		this.rejoin();
	}

	/**
	 * The name and password of the present network, and then those of the other one if there is one.
	 * @internal
	 */
	get networks(): string[] {
		const { other, password, ssid } = this;
		return other ? [ssid, password, other.ssid, other.password] : [ssid, password];
	}

	/**
	 * As `join`, for a list like `networks`. The station tries two networks in turn.
	 * @internal
	 */
	use(networks: readonly string[]): void {
		const { meeting, other } = this;
		const channel = meeting?.seenChannel ?? 0;
		this.join(networks[0], networks[1]);
		// If the station was trying the other network, it goes on with short scans. The SDK's search would make it deaf.
		if (meeting && other) {
			meeting.mayJoin = false;
			meeting.seenChannel = channel;
		}
		if (networks.length === 2) return;
		this.other = { ssid: networks[2], password: networks[3], isSaved: false, tries: 0, tryMs: 0 };
		meeting?.noteOther(milliseconds());
	}

	/** @internal */
	swap(): void {
		const { other, password, ssid } = this;
		if (!other) return;
		this.ssid = other.ssid;
		this.password = other.password;
		other.ssid = ssid;
		other.password = password;
		other.isSaved = false;
		this.meeting?.noteSwap();
	}

	/**
	 * Leaves the network for the other one, and returns if that fails.
	 * @param staysOnChannel true keeps the spare path going
	 * @internal
	 */
	tryOther(staysOnChannel: boolean): void {
		this.swap();
		this.rejoin();
		if (staysOnChannel) this.meeting?.lookHere();
	}

	/** Leaves the network, and joins it again. */
	rejoin(): void {
		this.joinedAddress = "";
		this.reconnector.leave(milliseconds());
		this.meeting?.restart(true);
		Timer.schedule(this.timer, 0, 1);
	}

	/**
	 * As `rejoin`, but with the same access point. The board stays on its channel, so the spare path goes on.
	 * @internal
	 */
	reassociate(): void {
		const { meeting } = this;
		const channel = meeting ? radioAccessPoint(meeting.bssid) : 0;
		this.rejoin();
		if (meeting) meeting.seenChannel = channel;
	}

	/**
	 * From now on, the station waits on this channel while it has no router, and looks for the router in short scans.
	 * @internal
	 */
	meet(channel: number, hints: Hints): void {
		const { failures, isPausing } = this.reconnector;
		this.meeting = new Meeting(channel, hints);
		// The first attempt of a boot is the SDK's, which finds the strongest access point on any channel.
		this.meeting.restart(isPausing && failures === 0);
		Timer.schedule(this.timer, 0, 1);
	}

	hasJoined(ssid: string, password: string): boolean {
		return this.reconnector.isJoined && ssid === this.ssid && password === this.password;
	}

	connect(): void {
		const { meeting } = this;
		meeting?.noteAttempt(milliseconds(), this.reconnector.failures);
		if (meeting?.seenChannel) this.joinAt(meeting.seenChannel, meeting.bssid);
		else if (this.password === "") this.wifi.connect({ SSID: this.ssid });
		else this.wifi.connect({ SSID: this.ssid, password: this.password });
	}

	/**
	 * Begins to join one access point, without a scan of all channels.
	 * @internal
	 */
	protected joinAt(channel: number, bssid: Uint8Array): void {
		this.bssid = bssid;
		if (!radioJoin(this.ssid, this.password, channel, bssid)) throw new Error("the radio refuses to join");
	}

	disconnect(): void {
		this.wifi.disconnect();
	}

	private step(): void {
		const { meeting, other, reconnector } = this;
		const { failures } = reconnector;
		const nowMs = milliseconds();
		let waitMs = this.ssid ? reconnector.step(nowMs, meeting?.mayJoin) : IDLE_MS;
		if (other && reconnector.failures > failures) {
			// Short scans change between two names by themselves.
			if (!meeting?.seenChannel || other.ssid === this.ssid) this.swap();
			// After a boot, the SDK searches once for each network.
			if (failures === 0 && meeting?.seenChannel === 0) meeting.restart(true);
		}
		if (reconnector.isJoined) meeting?.noteJoined();
		else if (meeting || this.bssid) waitMs = POLL_MS;
		if (reconnector.isPausing) meeting?.step(nowMs, this.ssid, other && other.ssid !== this.ssid ? this : undefined);
		// The SDK's engine would copy the literal "" in each poll.
		if (reconnector.isJoined || this.joinedAddress) this.noteAddress();
		Timer.schedule(this.timer, waitMs, waitMs);
	}

	private noteAddress(): void {
		const address = this.reconnector.isJoined ? this.address : "";
		// The address may have gone since the step looked at it.
		if (address !== this.joinedAddress) this.joinedAddress = address.includes(":") ? "" : address;
	}
}
