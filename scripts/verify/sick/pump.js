// The pump of examples/pump, with the mistakes that its stand-in `health` asks for.
import Cluster from "balsa";
import health from "health";
import Digital from "pins/digital";
import Timer from "timer";

export default function main() {
	const pump = new Digital(4, Digital.Output);
	const cluster = new Cluster();
	Timer.repeat(() => health.check("timer"), 500);
	cluster.ready().then(() => health.checkCopy(cluster));
	cluster.watch("sensor/", (key, value) => health.checkValue(key, value));
	cluster.lead("pump", {
		onStart() {
			health.check("onStart");
			pump.write(1);
		},
		onStop: () => pump.write(0),
	});
}
