/** The first module of an emulated member with a program. */
import { type ClusterOptions, checkClusterOptions } from "../../application/options.ts";
import { say } from "../../platform/qemu/application/wiring.ts";
import Timer from "../../platform/qemu/device/timer.ts";
import ChipCluster from "./balsa.js";
import { bootMember } from "./boot.ts";
import { Program } from "./program.ts";

/** A program may wait for something before it makes its `Cluster`. After this time the console says what is missing. */
const CLUSTER_MS = 3000;

/** A program cannot drive this board's radio, so the firmware joins the network in spite of the option `radio`. */
class Cluster extends ChipCluster {
	constructor(options: ClusterOptions = {}) {
		checkClusterOptions(options);
		const { radio: _, ...others } = options;
		super(others);
	}
}

export default function main(): void {
	const program = new Program();
	bootMember(() => {
		program.start(Cluster);
		Timer.set(() => "balsa" in globalThis || say("the node waits until the program calls new Cluster()"), CLUSTER_MS);
	}, program);
}
