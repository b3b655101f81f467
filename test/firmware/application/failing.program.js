// The test decides what this program does, by its stand-in for the module "behaviour".
import Analog from "embedded:io/analog";
import Digital from "embedded:io/digital";
import Serial from "embedded:io/serial";
import Cluster from "balsa";
import { add, Queue } from "balsa/recipes";
import behaviour from "behaviour";
import SNTP from "sntp";
import Timer from "timer";

export default function main() {
	return behaviour({ Analog, add, Cluster, Digital, Queue, Serial, SNTP, Timer });
}
