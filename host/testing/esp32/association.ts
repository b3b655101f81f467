/** What the Wi-Fi driver of a simulated chip does about its access point: it scans, joins, and notices a loss. */
import { CONNECTED, CONNECTING, IDLE } from "../../../platform/moddable/backoff.ts";
import type { Air, Router } from "./air.ts";

const ASSOCIATED = 400;
/** A scan of all channels spends a twentieth of its time on each of the first ones, and ends on the last. */
const SCAN_SHARES = 20;
const LAST_CHANNEL = 13;

/** Each step yields the milliseconds until the next. */
type Activity<Result = void> = Generator<number, Result>;

export class Association {
	/** As the SDK reports it. */
	connection = IDLE;
	channel = 1;
	/** True while the radio scans or associates. It then neither hears nor reaches another board. */
	isDeaf = false;
	hasFixedAddress = false;
	checksAddress = true;
	/** How much later than usual this station notices that its access point is gone. */
	lateMs = 0;
	/** The scans of this boot. */
	readonly scans = { short: 0, full: 0 };
	/** The router that the last scan or join has looked for. */
	router: Router;
	private activity: Activity | null = null;
	private dueMs = Infinity;
	/** `Air.routerBoots` when the station associated. */
	private routerBoots = -1;
	private isJoining = false;
	private scanResult = 0;
	private readonly air: Air;
	private readonly mac: string;
	private readonly onChanged: () => void;

	constructor(air: Air, mac: string, onChanged: () => void) {
		this.air = this.router = air;
		this.mac = mac;
		this.onChanged = onChanged;
	}

	/** False if the access point is gone, even before the station has noticed. */
	get isServed(): boolean {
		const { air } = this;
		return (
			air.timing.noticeMs === null || (this.routerBoots === this.router.routerBoots && !air.outOfRange.has(this.mac))
		);
	}

	get hasWork(): boolean {
		return this.activity === null ? this.connection >= ASSOCIATED && !this.isServed : this.air.nowMs >= this.dueMs;
	}

	run(): void {
		while (this.hasWork) this.proceed(this.activity ?? this.missBeacons());
	}

	connect(ssid: string, password: string): void {
		if (this.connection === CONNECTING) throw new Error("already connecting");
		this.disconnect();
		this.connection = CONNECTING;
		this.proceed(this.join(ssid, password));
	}

	disconnect(): void {
		this.connection = IDLE;
		this.activity = null;
		this.isDeaf = this.isJoining = false;
		this.scanResult = 0;
	}

	private proceed(activity: Activity): void {
		const { done, value } = activity.next();
		this.activity = done ? null : activity;
		if (!done) this.dueMs = this.air.nowMs + value;
	}

	private report(connection: number): void {
		if (connection === this.connection) return;
		this.connection = connection;
		this.onChanged();
	}

	private lookFor(ssid: string): Router {
		const { air } = this;
		return (this.router = air.second?.ssid === ssid ? air.second : (air.accessPoints.get(this.mac) ?? air));
	}

	private sees(ssid: string, channel = this.router.channel): boolean {
		const { air, router } = this;
		return ssid === router.ssid && channel === router.channel && !air.outOfRange.has(this.mac);
	}

	/** @returns true if the access point was there when the scan came to its channel */
	private *scanAll(ssid: string): Activity<boolean> {
		const { fullScanMs, noticeMs } = this.air.timing;
		const beforeMs = noticeMs === null ? fullScanMs : (fullScanMs * this.router.channel) / SCAN_SHARES;
		this.scans.full++;
		yield beforeMs;
		const isSeen = this.sees(ssid);
		yield fullScanMs - beforeMs;
		this.channel = LAST_CHANNEL;
		return isSeen;
	}

	private *scanOne(ssid: string, channel: number, durationMs: number): Activity {
		this.lookFor(ssid);
		const wasThere = this.sees(ssid, channel);
		this.scans.short++;
		this.scanResult = -1;
		this.channel = channel;
		this.isDeaf = true;
		yield durationMs + this.air.timing.retuneMs;
		this.isDeaf = false;
		this.scanResult = wasThere && this.sees(ssid, channel) && this.air.reachesSender(null) ? channel : 0;
	}

	/** @param channel where to look first, or 0 @param bssid of the only access point that will do, or "" */
	private *join(ssid: string, password: string, channel = 0, bssid = ""): Activity {
		const { air } = this;
		const router = this.lookFor(ssid);
		const isWanted = () => bssid === "" || bssid === router.bssid;
		this.isDeaf = true;
		this.isJoining = channel > 0;
		const isFound = ((this.sees(ssid, channel) && isWanted()) || (yield* this.scanAll(ssid))) && isWanted();
		if (isFound) {
			this.channel = router.channel;
			yield air.timing.associateMs;
		}
		this.isDeaf = this.isJoining = false;
		if (!isFound || !this.sees(ssid, this.channel) || password !== router.password) return this.report(IDLE);
		this.routerBoots = router.routerBoots;
		this.report(ASSOCIATED);
		if (!this.hasFixedAddress) {
			while (!air.hasDhcp && this.isServed) yield 1000;
			yield air.timing.dhcpMs + (this.checksAddress ? air.timing.addressCheckMs : 0);
		}
		if (this.isServed) this.report(CONNECTED);
	}

	private *missBeacons(): Activity {
		const [leastMs, mostMs] = this.air.timing.noticeMs ?? [0, 0];
		yield this.lateMs + this.air.random.between(leastMs, mostMs);
		if (!this.isServed) this.report(IDLE);
	}

	natives() {
		const isFree = () => this.activity === null && this.connection === IDLE;
		const begin = (activity: Activity) => {
			if (!isFree()) return false;
			this.proceed(activity);
			return true;
		};
		const withBssid = (channel: number, bssid: Uint8Array) => {
			if (channel > 0) bssid.set(Buffer.from(this.router.bssid, "hex"));
			return channel;
		};
		return {
			radioChannel: () => this.channel,
			radioSetChannel: (channel: number) => {
				if (isFree()) this.channel = channel;
				return !this.isDeaf && this.channel === channel;
			},
			radioAccessPoint: (bssid: Uint8Array) => withBssid(this.connection >= ASSOCIATED ? this.channel : 0, bssid),
			radioScan: (ssid: string, channel: number, durationMs: number) => begin(this.scanOne(ssid, channel, durationMs)),
			radioScanResult: (bssid: Uint8Array) => {
				const channel = this.scanResult;
				if (channel > 0) this.scanResult = 0;
				return withBssid(channel, bssid);
			},
			radioJoin: (ssid: string, password: string, channel: number, bssid: Uint8Array) =>
				begin(this.join(ssid, password, channel, Buffer.from(bssid).toString("hex"))),
			radioIsJoining: () => this.isJoining,
		};
	}
}
