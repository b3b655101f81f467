/**
 * Three boards share one LED. Each runs a member of the cluster and a program that wants to drive the LED. One of them
 * drives it. When that board dies, the next one takes over, with a larger token. Here the LED is a line on the console.
 *
 * Node and client fit the memory of an ESP32 with profile S, which suits up to four members (docs/internals/design.md).
 */
import { Client } from "../../core/client/client.ts";
import { BOARD_CLIENT_LIMITS } from "../../core/client/limits.ts";
import { Election } from "../../core/client/recipes/election.ts";
import { PROFILE_S } from "../../core/limits.ts";
import { BoardDriver } from "../../core/replica/board-driver.ts";
import { Replica } from "../../core/replica/replica.ts";
import { learnMembers, SharedNetwork } from "../../core/replica/shared-network.ts";
import { print, random32, setTurn } from "../../platform/qemu/board";
import { BoardClock } from "../../platform/qemu/clock.ts";
import { BoardEntropy } from "../../platform/qemu/entropy.ts";
import { BoardFlash } from "../../platform/qemu/flash.ts";
import { BoardGauges } from "../../platform/qemu/gauges.ts";
import { BoardNetwork } from "../../platform/qemu/network.ts";

const PORT = 7000;
/** How long the others wait when the board that drives the LED has died. */
const SECONDS = 5;
const BLINK_MS = 500;

async function driveLed(driver: BoardDriver, name: string): Promise<void> {
	const election = new Election(driver, "led");
	for (;;) {
		const leadership = await election.campaign(name, { seconds: SECONDS });
		// A real LED's driver would remember the highest token, and ignore boards with a lower one.
		for (let isOn = true; leadership?.isHeld(); isOn = !isOn) {
			print(`LED ${isOn ? "on" : "off"}, token ${leadership.token}`);
			await driver.sleep(BLINK_MS);
		}
		print("LED: another board may drive it now");
	}
}

export default function main(): void {
	const network = new SharedNetwork(new BoardNetwork(PORT));
	const clock = new BoardClock();
	const drivers = { flash: new BoardFlash(), entropy: new BoardEntropy(), gauges: new BoardGauges() };
	const replica = new Replica({ ...drivers, network, clock, trace: { event: () => undefined } }, PROFILE_S);
	const { member } = replica;
	if (member === null) throw new Error("the flash is not formatted");
	const { clusterHigh, clusterLow, id } = member.journal;
	const client = new Client(BOARD_CLIENT_LIMITS, clusterHigh, clusterLow, random32(), random32(), random32());
	learnMembers(client, member.raft.configuration, id);
	const driver = new BoardDriver(client, network, clock);
	print(`board ${id} runs a member and a client`);
	driveLed(driver, `board ${id}`).catch((error: Error) => print(`LED: ${error.message}`));
	setTurn(() => {
		const waitMs = driver.turn();
		return Math.min(waitMs, replica.turn());
	});
}
