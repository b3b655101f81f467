/** The story of examples/pump. Each node has the real `Cluster` of application/ beside it. */

import type { Host } from "../../application/access/host.ts";
import { Cluster } from "../../application/cluster.ts";
import { Runtime } from "../../application/runtime/runtime.ts";
import { DATAGRAM_BYTES, type Limits } from "../../core/limits.ts";
import type { Clock, Entropy, Network } from "../../core/ports.ts";
import type { Replica } from "../../core/replica/replica.ts";
import { clientAddress } from "../world/client-end.ts";
import type { SimulatedNetwork } from "../world/network.ts";
import { PORT, type SimulatedNode } from "../world/world.ts";
import type { Stage } from "./stage.ts";

const TURN_MS = 20;

/** The program of one board. The world makes the node's network, so the program calls from an address of its own. */
class Board implements Host {
	readonly id: number;
	readonly limits: Limits;
	readonly clock: Clock;
	readonly entropy: Entropy;
	cluster!: Cluster;
	private readonly pumping: Set<number>;
	private readonly stage: Stage;
	private readonly simulated: SimulatedNode;
	private readonly end: SimulatedNetwork;
	private readonly datagram = new Uint8Array(DATAGRAM_BYTES);
	/** null while the board has no power. */
	private running: { readonly runtime: Runtime; readonly link: Network } | null = null;

	/** @param pumping ids of the boards whose pump runs */
	constructor(stage: Stage, node: SimulatedNode, pumping: Set<number>) {
		const { world } = stage;
		this.id = node.id;
		this.stage = stage;
		this.simulated = node;
		this.pumping = pumping;
		this.limits = world.options.limits;
		this.clock = node.clock;
		this.entropy = { random32: () => world.random.next() };
		this.end = world.addStranger(clientAddress(node.id), PORT, () => {});
		this.turn();
	}

	get node(): Replica | null {
		return this.simulated.replica;
	}

	print(line: string): void {
		this.stage.expect(`the program runs without a complaint (${line})`, false);
	}

	wake(): void {}

	/** As examples/pump/main.js. */
	private main(cluster: Cluster): void {
		let isMine = false;
		const drive = () => this.write(isMine && cluster.get("pump/mode") !== "off");
		const onChange = (is: boolean) => () => {
			isMine = is;
			drive();
		};
		cluster.watch("pump/", drive);
		cluster.lead("pump", { seconds: 5, onStart: onChange(true), onStop: onChange(false) });
	}

	private write(isOn: boolean): void {
		const { pumping, simulated, stage } = this;
		if (isOn === pumping.has(simulated.id)) return;
		if (isOn) pumping.add(simulated.id);
		else pumping.delete(simulated.id);
		stage.drive(simulated.id, "pump", isOn);
		stage.expect("at most one pump runs", pumping.size <= 1);
	}

	private turn(): void {
		this.stage.world.after(TURN_MS, () => this.turn());
		if (this.node === null) {
			this.running = null;
			this.end.clear();
			return this.write(false);
		}
		if (this.running === null) {
			const runtime = new Runtime(this);
			this.running = { runtime, link: runtime.share(this.end) };
			this.cluster = new Cluster(runtime, true);
			this.main(this.cluster);
		}
		const { link, runtime } = this.running;
		runtime.turn();
		// The link gives the datagrams for the own node.
		for (let length = link.receive(this.datagram); length !== 0; length = link.receive(this.datagram))
			if (length > 0) this.end.send(this.simulated.address, PORT, this.datagram, length);
	}
}

export function pump(stage: Stage): void {
	const pumping = new Set<number>();
	const boards = stage.world.nodes.map((node) => new Board(stage, node, pumping));
	// A world runs no promises, so the story waits for the pump in place of the answer.
	const setMode = (mode: string) => void boards[3].cluster.put("pump/mode", mode);
	/** @returns the id of the board that drives the pump, or 0 */
	function awaitPumps(count: number): number {
		stage.until(`${count} pumps run`, () => pumping.size === count);
		return [...pumping][0] ?? 0;
	}
	const awaitLine = () =>
		stage.until(
			"all boards have a lease",
			() => stage.world.leader()?.replica?.member?.store.leases.count === boards.length,
		);
	stage.elect(3);
	setMode("auto");
	const first = awaitPumps(1);
	awaitLine();
	stage.wait(1000);
	stage.say(`Five boards run the same program, and each of them could drive the pump. Board ${first} has won it.`);
	stage.wait(1500);
	stage.say(`Board 4 sets pump/mode to off. Every board gets the setting, and board ${first} stops the pump.`);
	setMode("off");
	awaitPumps(0);
	stage.wait(1500);
	setMode("auto");
	awaitPumps(1);
	stage.say("The mode is auto again. The pump runs, and its board renews a lease every second to keep it.");
	stage.wait(1500);
	stage.say(`Board ${first} loses its power. The others wait until its lease has ended, so two pumps never run.`);
	stage.strike("kill", first);
	if (first === 3) stage.favour(1);
	awaitPumps(0);
	const next = awaitPumps(1);
	stage.say(`Board ${next} is next in line, and takes over. Board ${first} comes back, and waits for its turn.`);
	stage.wait(500);
	stage.strike("restart", first);
	awaitLine();
	stage.wait(1500);
	stage.expect(`board ${next} keeps the pump`, awaitPumps(1) === next);
}
