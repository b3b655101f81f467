/** The radio of the emulated board. Of the natives of a chip, it has those that begin with multicast, radio and espNow. */
export * from "../../moddable/natives";

/** Ends a scan or a join whose time has come, and calls the callbacks of `stationOpen` and `espNowOpen`. */
export function pollRadio(): void;

/** From now on, the board has a network only while the station is joined. */
export function stationOpen(onChanged: () => void): void;
/** @returns 200 idle, 300 connecting, 500 with an address */
export function stationConnection(): number;
export function stationConnect(ssid: string, password: string): void;
export function stationDisconnect(): void;
/** Replaces the address that the router gives. All three are in dotted form. */
export function stationSetAddress(address: string, mask: string, gateway: string): void;
