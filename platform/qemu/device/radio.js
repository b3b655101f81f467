/* Types and documentation are in radio.d.ts. The first C functions are in station.c, and the others are those of a chip. */
export function pollRadio() @ "station_poll";
export function stationOpen(onChanged) @ "station_open";
export function stationConnection() @ "station_connection";
export function stationConnect(ssid, password) @ "station_connect";
export function stationDisconnect() @ "station_disconnect";
export function stationSetAddress(address, mask, gateway) @ "station_setAddress";

export function multicastJoin() @ "xs_balsa_multicastJoin";
export function multicastHear(word) @ "xs_balsa_multicastHear";
export function multicastReceive() @ "xs_balsa_multicastReceive";
export function multicastAddress() @ "xs_balsa_multicastAddress";
export function multicastPort() @ "xs_balsa_multicastPort";
export function multicastSend(address, port, buffer, length) @ "xs_balsa_multicastSend";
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
