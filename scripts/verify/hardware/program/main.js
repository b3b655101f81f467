/**
 * The program of `npm run check -- hardware`. It drives no pin until the key "check/pin" names one. Its console command
 * `check [TAG [ACTION]]` prints the board's state, as `State` of ../terminal.ts. It reaches into the firmware, which other
 * programs must not do.
 */
import Cluster from "balsa";
import { timeOfDay } from "balsa/recipes";
import { pinLevel } from "pin-level";
import Time from "time";
import Timer from "timer";

/** The lease of the job. Another board may switch on after this time. */
const LEASE_MS = 5000;
/** Lets the answer leave before the board fails. */
const ANSWER_MS = 50;
const LONG_WRITES = 20;

export default function main() {
	const commands = {
		check(tag = "", action = "") {
			actions[action]?.();
			return `state ${tag} ${JSON.stringify(state())}`;
		},
	};
	const cluster = new Cluster({ commands });
	const board = globalThis.balsaSupervisor.runtime.host;
	const clock = timeOfDay(cluster);
	const seen = { stops: 0 };
	let pin, startedMs;

	function state() {
		const { address, crashes, leader, node } = board;
		return {
			...seen,
			id: cluster.id,
			boot: node?.member?.journal.bootEpoch,
			reason: crashes.reason,
			address,
			leader,
			level: pin === undefined ? undefined : pinLevel(pin),
			heldMs: startedMs === undefined ? undefined : Time.ticks - startedMs,
			turnMs: node?.member?.longestTurnMs,
			spare: board.spareLine(),
			hasLongWrites: cluster.isReady && Number(cluster.get("check/long")) === LONG_WRITES,
			utcMs: clock.now()?.utcMs,
		};
	}

	function drive(_key, value) {
		if (pin !== undefined || value === undefined) return;
		pin = Number(value);
		seen.levelAtBoot = pinLevel(pin);
		try {
			const onStart = () => {
				startedMs = Time.ticks;
				output.write(1);
			};
			const output = cluster.lead("job", { onStart, onStop: () => seen.stops++ }).output(pin);
		} catch (error) {
			seen.error = error.message;
		}
	}

	/** No other JavaScript runs from here on, so only native code can switch the pin off. */
	function hang() {
		const startMs = Time.ticks;
		while (pinLevel(pin) === 1 && Time.ticks - startMs < LEASE_MS);
		board.print(`hangs with level ${pinLevel(pin)} after ${Time.ticks - startMs} ms`);
		for (;;);
	}

	function crash() {
		throw new Error("the check has asked for this crash");
	}

	/** A request may come twice. After its restart the board is not the holder, so it fails only once. */
	const failing = (fail) => () => pinLevel(pin) === 1 && Timer.set(fail, ANSWER_MS);

	const actions = {
		hang: failing(hang),
		crash: failing(crash),
		/** The board looks for a network that is not there, as after the loss of its router. Its settings stay. */
		leave() {
			board.station.ssid = "balsa-check-absent";
			board.station.rejoin();
			board.station.meeting?.restart(false);
		},
		return() {
			board.station.ssid = board.settings.ssid;
		},
		async write() {
			for (let count = 1; count <= LONG_WRITES; count++)
				await cluster.put("check/long", String(count).padStart(256, "0"));
		},
	};

	// A read without the copy of the store would restart the board, and the check counts restarts.
	cluster.ready().then(() => {
		seen.readyMs = Time.ticks;
		cluster.watch("check/pin", drive);
	});
}
