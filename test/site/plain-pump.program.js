// A pump at a plain pin, which has no deadline. So it needs the whole margin of the lease.
import Cluster from "balsa";
import Digital from "pins/digital";

export default function main() {
	const pump = new Digital(4, Digital.Output);
	new Cluster().lead("pump", { onStart: () => pump.write(1), onStop: () => pump.write(0) });
}
