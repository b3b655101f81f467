// The test decides what this program does, by its stand-in for the module "behaviour".
import Cluster from "balsa";
import behaviour from "behaviour";
import Digital from "pins/digital";
import Timer from "timer";

export default function main() {
	behaviour({ Cluster, Timer, pump: new Digital(4, Digital.Output) });
}
