/** As any.program.js of test/release, but with the page and the alerts. */
import Cluster from "balsa";
import { sendAlerts } from "balsa/alerts";
import { servePage } from "balsa/page";
import * as recipes from "balsa/recipes";
import boot from "test";
import Timer from "timer";

export default function main() {
	return boot({ Cluster, recipes: { ...recipes, sendAlerts, servePage, Timer }, Timer });
}
