// The test decides what this program does, by its stand-in for the module "behaviour".
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import * as recipes from "balsa/recipes";
import behaviour from "behaviour";
import Digital from "pins/digital";
import Timer from "timer";

export default function main() {
	return behaviour({ ...recipes, Cluster, Digital, Timer, sendAlerts, servePage });
}
