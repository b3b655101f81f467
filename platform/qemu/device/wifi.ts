/** The SDK's module `embedded:network/interface/wifi`. The cable is always there. */
import { address } from "../board";

export default class WiFi {
	readonly connection = 500;
	readonly address = `10.77.0.${address() % 0x100}`;
	connect(): void {}
	disconnect(): void {}
	configure(): void {}
}
