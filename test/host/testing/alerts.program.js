// The test decides what else this program does, by its stand-in for the module "behaviour".
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import * as recipes from "balsa/recipes";
import behaviour from "behaviour";
import Timer from "timer";

export default function main() {
	return behaviour({ cluster: new Cluster(), Timer, ...recipes, sendAlerts, servePage });
}
