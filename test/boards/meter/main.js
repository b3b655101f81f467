// A flow meter with ten pulses a second. The exception in a timer shows that the count does not reach the store.
import Cluster from "balsa";
import { pulseCounter } from "balsa/recipes";
import Timer from "timer";

export default function main() {
	const litres = pulseCounter(new Cluster(), "litres", { seconds: 2 });
	Timer.repeat(() => {
		litres.add();
		if (litres.pending > 600) throw new Error("a minute of pulses is not written");
	}, 100);
}
