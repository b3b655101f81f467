// A program with a state machine of its own in place of the store.
import Cluster from "balsa";
import { Counter } from "../../../examples/counter";

export default function main() {
	new Cluster({ machine: new Counter() });
}
