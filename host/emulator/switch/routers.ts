/** The Wi-Fi routers that the switch plays. The first one takes any password, and any name that no other router has. */
import type { Wanted } from "./radio.ts";

const USUAL_CHANNEL = 6;

/** A further router. What is left out stays as it was. */
export interface RouterOptions {
	readonly ssid?: string;
	readonly password?: string;
	readonly channel?: number;
}

interface Router {
	isOn: boolean;
	channel: number;
	password?: string | undefined;
}

export class Routers {
	readonly #first: Router = { isOn: true, channel: USUAL_CHANNEL };
	readonly #named = new Map<string, Router>();

	set(isOn: boolean, { channel, password, ssid }: RouterOptions): void {
		const router = ssid === undefined ? this.#first : (this.#named.get(ssid) ?? { isOn, channel: USUAL_CHANNEL });
		Object.assign(router, { isOn, channel: channel ?? router.channel, password: password ?? router.password });
		if (ssid !== undefined) this.#named.set(ssid, router);
	}

	/** @returns the router that serves a radio, if there is one */
	find({ password, ssid }: Wanted = { ssid: "" }): Readonly<Router> | undefined {
		const router = this.#named.get(ssid) ?? this.#first;
		const admits = password === undefined || password === (router.password ?? password);
		return router.isOn && admits ? router : undefined;
	}
}
