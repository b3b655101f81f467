// One board of the cluster drives the pump. When it dies or hangs, another one takes over.
import Cluster from "balsa";

export default function main() {
	const cluster = new Cluster();
	// Pin 4 can be high only while this board holds the job.
	const pump = cluster.lead("pump").output(4);
	pump.follow(() => cluster.get("pump/mode") !== "off");
}
