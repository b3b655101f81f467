/**
 * Types of modules of the Moddable SDK that the published typings (@moddable/typings) lack or declare in another way. Only
 * the parts in use are here. With the SDK present, its own typings replace both.
 */
declare module "embedded:network/interface/wifi" {
	class WiFi {
		constructor(options: { onChanged?: (property: "connection" | "address") => void });
		connect(options: { SSID: string; password?: string }): void;
		disconnect(): void;
		configure(options: { static: { address: string; mask: string; gateway: string } }): void;
		/** 200 idle, 300 connecting, 400 associated, 500 with an address. */
		readonly connection: number;
		readonly address: string | undefined;
	}
	export default WiFi;
}

declare module "embedded:storage/key-value" {
	export class Storage {
		close(): void;
		delete(key: string): void;
		read(key: string): ArrayBuffer | string | number | bigint;
		write(key: string, value: string): void;
	}
	const KeyValueStorage: { open(options: { path: string; format: "string" }): Storage };
	export default KeyValueStorage;
}

declare module "mc/config" {
	/** Values from the command line of the build are strings. */
	const config: Record<string, unknown>;
	export default config;
}
