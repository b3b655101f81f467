/*
 * The natives of an ESP32, documented in natives.d.ts. Each is bound by name to a function in the C files of this
 * folder.
 */
export function milliseconds() @ "xs_balsa_milliseconds";
export function random32() @ "xs_balsa_random32";
export function macAddress(target) @ "xs_balsa_macAddress";
export function keepRadioAwake() @ "xs_balsa_keepRadioAwake";
export function startIpStack() @ "xs_balsa_startIpStack";
export function setNameServer(address) @ "xs_balsa_setNameServer";
export function chipName() @ "xs_balsa_chipName";
export function restart() @ "xs_balsa_restart";
export function resetReason() @ "xs_balsa_resetReason";
export function freeBytes(which) @ "xs_balsa_freeBytes";

export function outputOpen(pin, offLevel) @ "xs_balsa_outputOpen";
export function outputDrive(pin, untilMs) @ "xs_balsa_outputDrive";
export function outputsRestartAt(atMs) @ "xs_balsa_outputsRestartAt";

export function heapUsedBytes() @ "xs_balsa_heapUsedBytes";
export function heapBytes() @ "xs_balsa_heapBytes";
export function lookForRejections() @ "xs_balsa_lookForRejections";

export function consoleOpen() @ "xs_balsa_consoleOpen";
export function consoleRead(target) @ "xs_balsa_consoleRead";
export function consoleWrite(text) @ "xs_balsa_consoleWrite";
export function consoleWriteBytes(bytes) @ "xs_balsa_consoleWriteBytes";
export function consoleFlush() @ "xs_balsa_consoleFlush";

export function partitionOpen(label) @ "xs_balsa_partitionOpen";
export function partitionSectorSize() @ "xs_balsa_partitionSectorSize";
export function partitionRead(offset, target, targetOffset, length) @ "xs_balsa_partitionRead";
export function partitionProgram(offset, source, sourceOffset, length) @ "xs_balsa_partitionProgram";
export function partitionErase(offset) @ "xs_balsa_partitionErase";

export function multicastJoin() @ "xs_balsa_multicastJoin";
export function multicastHear(word) @ "xs_balsa_multicastHear";
export function multicastReceive() @ "xs_balsa_multicastReceive";
export function multicastAddress() @ "xs_balsa_multicastAddress";
export function multicastPort() @ "xs_balsa_multicastPort";
export function multicastSend(address, port, buffer, length) @ "xs_balsa_multicastSend";

export function timeSend(server, packet) @ "xs_balsa_timeSend";
export function timeReceive(packet) @ "xs_balsa_timeReceive";

export function datagramOpen(port, onReadable) @ "xs_balsa_datagramOpen";
export function datagramHear(heads, seed, memberSeed) @ "xs_balsa_datagramHear";
export function datagramUnproven() @ "xs_balsa_datagramUnproven";
export function datagramRefused(reason) @ "xs_balsa_datagramRefused";
export function datagramReceive(buffer) @ "xs_balsa_datagramReceive";
export function datagramAddress() @ "xs_balsa_datagramAddress";
export function datagramPort() @ "xs_balsa_datagramPort";
export function datagramSend(address, port, buffer, length) @ "xs_balsa_datagramSend";
export function datagramsDropped(cause) @ "xs_balsa_datagramsDropped";

export function radioChannel() @ "xs_balsa_radioChannel";
export function radioSetChannel(channel) @ "xs_balsa_radioSetChannel";
export function radioAccessPoint(bssid) @ "xs_balsa_radioAccessPoint";
export function radioScan(ssid, channel, durationMs) @ "xs_balsa_radioScan";
export function radioScanResult(bssid) @ "xs_balsa_radioScanResult";
export function radioJoin(ssid, password, channel, bssid) @ "xs_balsa_radioJoin";
export function radioIsJoining() @ "xs_balsa_radioIsJoining";

export function espNowOpen(onEvent) @ "xs_balsa_espNowOpen";
export function espNowQueue(mac, buffer, length, label) @ "xs_balsa_espNowQueue";
export function espNowSend() @ "xs_balsa_espNowSend";
export function espNowSent() @ "xs_balsa_espNowSent";
export function espNowReceive(buffer, mac) @ "xs_balsa_espNowReceive";
