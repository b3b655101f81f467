// A door that knows its badges without a leader. Pin 4 shows whether badge 7 opens it, and pin 5 a visitor's badge.
import Cluster from "balsa";
import { lastKnown } from "balsa/recipes";
import Digital from "pins/digital";

export default function main() {
	const [badge, visitor] = [4, 5].map((pin) => new Digital(pin, Digital.Output));
	const cluster = new Cluster();
	lastKnown(cluster, "settings/");
	const badges = lastKnown(cluster, "badges/", {
		onChange() {
			badge.write(badges.get("badges/7") === "yes" ? 1 : 0);
			visitor.write(badges.get("badges/visitor") === "yes" ? 1 : 0);
		},
	});
}
