/**
 * Three ESP32s share one LED, as in examples/boards/led.ts: each runs a member of the cluster and a client. One of them
 * drives the LED, and when it dies the next one takes over, with a larger token. It shows a recipe with only the
 * library; examples/pump does the same with the module `balsa`. Prefer that, because the modules of the client are
 * internal, and may change with each release.
 *
 * 1. Flash examples/pump, which has profile A. Type `format` with `--no-key` on each console
 *    (docs/esp32-console.md): a client on a `SharedNetwork` cannot have a key.
 * 2. Flash this program without erasing the flash: `mcconfig -m -p esp32/nodemcu ssid=NAME password=WORD`.
 */
import Digital from "embedded:io/digital";
import { Client } from "core/client/client";
import { BOARD_CLIENT_LIMITS } from "core/client/limits";
import { Election } from "core/client/recipes/election";
import { PROFILE_A } from "core/limits";
import { BoardDriver } from "core/replica/board-driver";
import { Replica } from "core/replica/replica";
import { learnMembers, SharedNetwork } from "core/replica/shared-network";
import config from "mc/config";
import { DeviceClock } from "platform/moddable/clock";
import { DeviceEntropy } from "platform/moddable/entropy";
import { DeviceFlash } from "platform/moddable/flash";
import { DeviceGauges } from "platform/moddable/gauges";
import { DeviceNetwork } from "platform/moddable/network";
import { Station } from "platform/moddable/station";
import Timer from "timer";

const SECONDS = 5;
const BLINK_MS = 500;

async function driveLed(driver, name) {
	const led = new Digital({ pin: Number(config.led), mode: Digital.Output });
	const election = new Election(driver, "led");
	for (;;) {
		const leadership = await election.campaign(name, { seconds: SECONDS });
		for (let isOn = 1; leadership.isHeld(); isOn = 1 - isOn) {
			led.write(isOn);
			await driver.sleep(BLINK_MS);
		}
		led.write(0);
	}
}

export default function main() {
	// The radio comes first, because the node needs its IP stack.
	const station = new Station(config.ssid, config.password);
	let timer;
	let turn = () => undefined;
	const network = new SharedNetwork(new DeviceNetwork(Number(config.port), () => turn()));
	const [clock, entropy] = [new DeviceClock(), new DeviceEntropy()];
	const ports = {
		network,
		flash: new DeviceFlash(),
		clock,
		entropy,
		trace: { event() {} },
		gauges: new DeviceGauges(),
	};
	const replica = new Replica(ports, PROFILE_A);
	const { member } = replica;
	if (member === null) throw new Error("the journal does not open; prepare the board as the head of this file says");

	const { clusterHigh, clusterLow, id } = member.journal;
	const random = () => entropy.random32();
	const client = new Client(BOARD_CLIENT_LIMITS, clusterHigh, clusterLow, random(), random(), random());
	learnMembers(client, member.raft.configuration, id);
	const driver = new BoardDriver(client, network, clock);
	turn = () => {
		const waitMs = driver.turn();
		Timer.schedule(timer, Math.ceil(Math.min(waitMs, replica.turn())), waitMs);
	};
	timer = Timer.set(() => turn(), 0, 1);
	driveLed(driver, `board ${id} at ${station.address}`).catch((error) => trace(`LED: ${error.message}\n`));
}
