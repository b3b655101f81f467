/**
 * The settings that a build may hold for the first boot, so that one binary makes five members. They are values of
 * `mc/config`, given to mcconfig as `name=value`. All of them are strings.
 */
export interface FirstBoot {
	readonly ssid: string;
	readonly password: string;
	readonly cluster: string;
	readonly members: string;
	/** The node's id, or "auto" for the member with the board's MAC. */
	readonly node: string;
	/** The cluster's key, as in a secret file. */
	readonly key: string;
}

/** A value of the build is not a string. */
export class BadBuildValue extends Error {
	override name = "BadBuildValue";

	constructor(name: string) {
		super(`the build's value of ${name} is not text`);
	}
}

function text(config: Readonly<Record<string, unknown>>, name: string, otherwise: string): string {
	const value = config[name];
	if (value === undefined || value === "") return otherwise;
	if (typeof value !== "string") throw new BadBuildValue(name);
	return value;
}

/** @param config the default export of `mc/config`; it may hold other values too */
export function firstBoot(config: Readonly<Record<string, unknown>>): FirstBoot {
	return {
		ssid: text(config, "ssid", ""),
		password: text(config, "password", ""),
		cluster: text(config, "cluster", ""),
		members: text(config, "members", ""),
		node: text(config, "node", "auto"),
		key: text(config, "key", ""),
	};
}
