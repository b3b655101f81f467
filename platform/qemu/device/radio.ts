/** The radio. */
export function keepRadioAwake(): boolean {
	return true;
}
export function multicastJoin(): boolean {
	return true;
}
export function pollRadio(): void {}
export function startIpStack(): void {}
export function setNameServer(): void {}
export function multicastReceive(): void {}
export function multicastSend(): void {}
export function multicastAddress(): number {
	return 0;
}
export function multicastPort(): number {
	return 0;
}
export function radioChannel(): number {
	return 0;
}
export function radioSetChannel(): number {
	return 0;
}
export function radioAccessPoint(): number {
	return 0;
}
export function radioScan(): number {
	return 0;
}
export function radioScanResult(): number {
	return 0;
}
export function radioJoin(): number {
	return 0;
}
export function radioIsJoining(): number {
	return 0;
}
export function espNowOpen(): number {
	return 0;
}
export function espNowQueue(): number {
	return 0;
}
export function espNowSend(): number {
	return 0;
}
export function espNowSent(): number {
	return 0;
}
export function espNowReceive(): number {
	return 0;
}
