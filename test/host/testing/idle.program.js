// A program that leaves its Cluster to the test.
import Cluster from "balsa";

export default function main() {
	new Cluster();
}
