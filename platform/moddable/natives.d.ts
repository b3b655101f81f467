/** The natives of an ESP32, in C beside this file. Only those that return a string or a buffer allocate on the XS heap. */

/** @returns milliseconds since boot, light sleep included */
export function milliseconds(): number;
/** @returns an unsigned 32-bit number, truly random once Wi-Fi has started */
export function random32(): number;
/** Fills 6 bytes with the factory address of the Wi-Fi station. */
export function macAddress(target: Uint8Array): void;
/** Turns modem sleep off. Call it when Wi-Fi has started. @returns false if the radio refuses */
export function keepRadioAwake(): boolean;
/** Starts lwIP without the radio. Before that, opening any socket makes the chip panic. A second call does nothing. */
export function startIpStack(): void;
/** Gives the Wi-Fi station its name server, in dotted form. Call it after setting a fixed address, which clears them. */
export function setNameServer(address: string): void;
/** @returns the chip as ESP-IDF names it, for example "esp32c3" */
export function chipName(): string;
export function restart(): void;
/** @returns why the chip started: `esp_reset_reason_t` of ESP-IDF */
export function resetReason(): number;
/** @param which 0: the heap that Wi-Fi can use; 1: its least since boot; 2: its largest block; 3: the least of the script's stack */
export function freeBytes(which: number): number;

/** As `OutputDriver` of application/access/host.ts. */
export function outputOpen(pin: number, offLevel: number): boolean;
export function outputDrive(pin: number, untilMs: number): boolean;
export function outputsRestartAt(atMs: number): void;

/** Collects garbage. @returns bytes of slots and chunks of XS that are alive */
export function heapUsedBytes(): number;
/** @returns bytes of both pools of XS */
export function heapBytes(): number;
/** Lets XS give the global `abort` each rejection that is still uncaught at the third call (../native/rejections.h). */
export function lookForRejections(): void;

/** @returns false in a debug build, where the port is the debugger's */
export function consoleOpen(): boolean;
/** Copies typed bytes to the start of `target` without waiting. @returns how many */
export function consoleRead(target: Uint8Array): number;
/** @returns false when the output has no room for the whole text; then nothing was written */
export function consoleWrite(text: string): boolean;
export function consoleWriteBytes(bytes: Uint8Array): void;
/** Waits at most 200 ms until the output has left. */
export function consoleFlush(): void;

/** @returns bytes of the data partition with this label, 0 when there is none */
export function partitionOpen(label: string): number;
export function partitionSectorSize(): number;
export function partitionRead(offset: number, target: Uint8Array, targetOffset: number, length: number): void;
export function partitionProgram(offset: number, source: Uint8Array, sourceOffset: number, length: number): void;
export function partitionErase(offset: number): void;

/** Opens the socket of multicast DNS, and joins its group. Call it for each new address. @returns false if lwIP refuses */
export function multicastJoin(): boolean;
/** @param word of up to 32 bytes. Datagrams that have it pass too */
export function multicastHear(word: string): void;
/** @returns the next datagram that has the word "balsa" and at most 512 bytes; the next two name its source */
export function multicastReceive(): ArrayBuffer | undefined;
export function multicastAddress(): number;
export function multicastPort(): number;
/** Sends from that socket, to a group or to one machine. Before `multicastJoin`, the datagram is lost. */
export function multicastSend(address: number, port: number, buffer: Uint8Array, length: number): void;

/** Opens the node's one socket. `onReadable` is called when datagrams wait, once for all of them. */
export function datagramOpen(port: number, onReadable: () => void): void;
/** As `Network.hear` of core/ports.ts. */
export function datagramHear(heads: Uint8Array, seed: number, memberSeed: number): void;
/** As `Network.unproven`. */
export function datagramUnproven(): void;
/** @returns datagrams refused since boot. @param reason the negative of one of core/wire/drops.ts */
export function datagramRefused(reason: number): number;
/** @returns length of the next datagram, 0 for none; a datagram that is longer than `buffer` is dropped */
export function datagramReceive(buffer: Uint8Array): number;
export function datagramAddress(): number;
export function datagramPort(): number;
export function datagramSend(address: number, port: number, buffer: Uint8Array, length: number): void;
/** Datagrams lost since boot. @param cause 0: no room in a queue; 1: empty or too long; 2: not sent, though the board had a network */
export function datagramsDropped(cause: number): number;

// The radio below the SDK's Wi-Fi module, which must have started it. A MAC address or BSSID has 6 bytes.

/** @returns the channel that the radio is on, joined or not; 0 if it does not say */
export function radioChannel(): number;
/** Tunes a station that is not scanning, connecting or joined. @returns false if the radio is not on that channel now */
export function radioSetChannel(channel: number): boolean;
/** Fills `bssid` with that of the joined access point. @returns its channel, 0 if the station is not associated */
export function radioAccessPoint(bssid: Uint8Array): number;
/**
 * Begins to ask one channel for a network, which may be hidden. The scan may leave the radio on any channel.
 * @returns false if the radio refuses, as it does while it connects
 */
export function radioScan(ssid: string, channel: number, durationMs: number): boolean;
/**
 * Takes the result of `radioScan`, and fills `bssid` with that of the strongest access point.
 * @returns its channel, which may be a neighbour of the scanned one; 0 for none; -1 while the scan runs
 */
export function radioScanResult(bssid: Uint8Array): number;
/**
 * Begins to join one access point. If that is not on `channel`, the radio searches all channels for it. The SDK's module
 * reports a success as usual. Until then its `connection` stays 200, and it reports no failure: ask `radioIsJoining`.
 * @returns false if the radio refuses
 */
export function radioJoin(ssid: string, password: string, channel: number, bssid: Uint8Array): boolean;
/** @returns true from `radioJoin` until the station is associated, has failed, or was disconnected */
export function radioIsJoining(): boolean;

/**
 * Starts ESP-NOW, once in a boot.
 * @param onEvent called when frames wait or a send has ended, once for all of that. A busy machine may miss a call
 * @returns false if the radio refuses, or there is no memory
 */
export function espNowOpen(onEvent: () => void): boolean;
/**
 * Keeps a frame for `espNowSend`. Frames wait outside the pools of XS, in 2,048 bytes, where each takes 10 more than its length.
 * @param mac six times 0xff for everybody
 * @param label 0 to 255
 * @returns false if there is no room, or the frame has more than 1,470 bytes
 */
export function espNowQueue(mac: Uint8Array, buffer: Uint8Array, length: number, label: number): boolean;
/**
 * Takes the oldest frame of the queue, and sends it on the current channel.
 * @returns its label; -1 if there is none, or if the radio refuses it, as with `ESP_ERR_ESPNOW_NO_MEM`
 */
export function espNowSend(): number;
/** @returns how the last accepted send ended: 1 acknowledged or broadcast; 0 not acknowledged; -1 not yet, or never */
export function espNowSent(): number;
/**
 * Takes the next frame that fits `buffer`, and fills `mac` with its source. Frames wait in 2,048 bytes, where each takes
 * 8 more than its length.
 * @returns its length, 0 for none
 */
export function espNowReceive(buffer: Uint8Array, mac: Uint8Array): number;

/** Looks a time server up, and sends it a packet of 48 bytes. It waits for neither, and reports no failure. */
export function timeSend(server: string, packet: DataView): void;
/** @returns true if a packet has come from the port of a time server, which is then in `packet` */
export function timeReceive(packet: DataView): boolean;
