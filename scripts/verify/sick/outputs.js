// A pump and a charger on the outputs of jobs, in a program that fails whenever its stand-in `health` says so.
import Cluster from "balsa";
import { share } from "balsa/recipes";
import health from "health";
import Timer from "timer";

export default function main() {
	const cluster = new Cluster();
	const { amount, seconds, total } = health;
	const options = { seconds, onStart: () => health.strike(Timer), onStop: () => health.strike(Timer) };
	const pump = cluster.lead("pump", options).output(4);
	let budget;
	Timer.repeat(() => {
		health.strike(Timer);
		// After a block, this comes before Balsa has had a turn.
		pump.write(0);
		pump.write(1);
		if (budget && !health.leaves()) return;
		budget?.close();
		budget = share(cluster, "fuse", { ...options, total, amount });
		budget.output(5, { activeLow: true }).write(1);
	}, 500);
}
