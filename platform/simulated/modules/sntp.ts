/** The SDK's module `sntp`. It answers with the true time, and fails while the board is in no network. */
import { setNowMs } from "./clock.ts";
import wiring from "./wiring";

const ANSWER_MS = 200;

// A program that asks for the time gets the clock of a chip, which begins in 1970 at power-on. Here it does so at each boot.
setNowMs(0);

export default class SNTP {
	static readonly time = 1;
	static readonly retry = 2;
	static readonly error = -1;
	readonly #timer: ReturnType<typeof wiring.platform.timers.set>;

	/** @param callback gets `SNTP.time` and the seconds since 1970, or `SNTP.error`; then it may return another host */
	constructor(options: { readonly host: string }, callback: (this: SNTP, message: number, value: unknown) => unknown) {
		const { platform } = wiring;
		let { host } = options;
		this.#timer = platform.timers.repeat(() => {
			if (platform.isOnline?.() === false) {
				host = callback.call(this, SNTP.error, `cannot resolve ${host}`) as string;
				if (!host) this.close();
			} else {
				this.close();
				callback.call(this, SNTP.time, Math.floor(platform.dateMs() / 1000));
			}
		}, ANSWER_MS);
	}

	close(): void {
		wiring.platform.timers.clear(this.#timer);
	}
}
