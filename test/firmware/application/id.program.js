import Cluster from "balsa";

export default function main() {
	const cluster = new Cluster();
	trace(`id ${cluster.id} ${cluster.id}\n`);
}
