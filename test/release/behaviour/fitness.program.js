/** As any.program.js, but the recipe `delay` is `onDelay`, because a test's functions have a `delay` of their own. */
import Cluster from "balsa";
import * as recipes from "balsa/recipes";
import boot from "test";
import Timer from "timer";

export default function main() {
	return boot({ Cluster, recipes: { ...recipes, onDelay: recipes.delay }, Timer });
}
