/** How long a simulated radio takes. docs/internals/spare-path.md names the source of each realistic figure. */

export interface Timing {
	/** A scan of all channels. The SDK begins each attempt to join with one. */
	readonly fullScanMs: number;
	/** What a scan of one channel takes beyond the time for which it listens. */
	readonly retuneMs: number;
	readonly associateMs: number;
	/** The exchange with the DHCP server, and the check that nobody else has the address. */
	readonly dhcpMs: number;
	readonly addressCheckMs: number;
	/** The least and the most time until a station reports that its access point is gone. With null, the test tells it. */
	readonly noticeMs: readonly [number, number] | null;
}

export const SIMPLE: Timing = Object.freeze({
	fullScanMs: 500,
	retuneMs: 0,
	associateMs: 0,
	dhcpMs: 0,
	addressCheckMs: 0,
	noticeMs: null,
});

export const REALISTIC: Timing = Object.freeze({
	fullScanMs: 2400,
	retuneMs: 30,
	associateMs: 300,
	dhcpMs: 200,
	addressCheckMs: 1000,
	noticeMs: [8000, 9000] as const,
});
