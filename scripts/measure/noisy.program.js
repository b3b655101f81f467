// A sensor whose every reading differs, in all digits. It has the shortest age, and so the most writes.
import Cluster from "balsa";
import { readings } from "balsa/recipes";
import Timer from "timer";

export default function main() {
	const house = readings(new Cluster(), "celsius", { maxAgeMs: 30_000 });
	Timer.repeat(() => house.set(21 + Math.random()), 250);
}
