/** Lends a board to a test, which then runs its own functions in the board's turns (site.ts). */
import Cluster from "balsa";
import * as recipes from "balsa/recipes";
import Digital from "pins/digital";
import boot from "test";
import Timer from "timer";

export default function main() {
	return boot({ Cluster, recipes, Timer, output: new Digital(4, Digital.Output) });
}
