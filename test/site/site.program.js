/** Hands the board's modules to program.ts. */
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import * as recipes from "balsa/recipes";
import boot from "site";
import Timer from "timer";

export default function main() {
	boot({ ...recipes, cluster: new Cluster(), sendAlerts, servePage, Timer });
}
