// The pump with a plain pin and callbacks. Programs of this form must keep their free memory.
import Cluster from "balsa";
import Digital from "pins/digital";

export default function main() {
	const pump = new Digital(4, Digital.Output);
	const cluster = new Cluster();
	let isMine = false;
	const drive = () => pump.write(isMine && cluster.get("pump/mode") !== "off" ? 1 : 0);

	cluster.watch("pump/", drive);
	cluster.lead("pump", {
		seconds: 5,
		onStart() {
			isMine = true;
			drive();
		},
		onStop() {
			isMine = false;
			drive();
		},
	});
}
