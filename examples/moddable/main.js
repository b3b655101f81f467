/**
 * An application for an ESP32 that runs a member with only the library. Most programs want the module `balsa` instead.
 *
 * 1. Flash Balsa's firmware, and make the boards a cluster with `balsa adopt` or the console (docs/esp32.md).
 * 2. Flash this program without erasing the flash: `mcconfig -m -p esp32/nodemcu ssid=NAME password=WORD`.
 */
import { PROFILE_M } from "core/limits";
import { LEADER } from "core/raft/data/role";
import { Replica } from "core/replica/replica";
import config from "mc/config";
import { DeviceClock } from "platform/moddable/clock";
import { DeviceEntropy } from "platform/moddable/entropy";
import { DeviceFlash } from "platform/moddable/flash";
import { DeviceGauges } from "platform/moddable/gauges";
import { DeviceNetwork } from "platform/moddable/network";
import { Station } from "platform/moddable/station";
import { NATIVE_CIPHER } from "platform/native/cipher";
import Timer from "timer";

const TURN_MS_MAX = 1000;

export default function main() {
	// The radio comes first, because the node needs its IP stack.
	const station = new Station(config.ssid, config.password);
	let timer;
	let node;
	const turn = () => {
		if (node !== undefined) Timer.schedule(timer, Math.min(TURN_MS_MAX, Math.ceil(node.turn())), TURN_MS_MAX);
	};
	const network = new DeviceNetwork(Number(config.port), turn);
	const ports = { network, flash: new DeviceFlash(), clock: new DeviceClock(), entropy: new DeviceEntropy() };
	// A cluster with a key needs the cipher. A start in slices does not hold up the application.
	const others = { trace: { event() {} }, gauges: new DeviceGauges(), cipher: NATIVE_CIPHER, startsInSlices: true };
	node = new Replica({ ...ports, ...others }, PROFILE_M);
	timer = Timer.set(turn, 0, TURN_MS_MAX);

	// The application's own work: here it says whether this board leads.
	Timer.repeat(() => {
		const role = node.member?.raft.role === LEADER ? "leads" : "follows";
		trace(`${station.address || "no network"}: ${node.member === null ? "no member runs" : role}\n`);
	}, 5000);
}
