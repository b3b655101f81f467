// Drives pin 4 by a setting, and shows at pin 5 whether its copy is current.
import Cluster from "balsa";
import { lastKnown } from "balsa/recipes";
import Digital from "pins/digital";

export default function main() {
	const [heater, lamp] = [4, 5].map((pin) => new Digital(pin, Digital.Output));
	const settings = lastKnown(new Cluster(), "settings/", {
		onChange() {
			heater.write(settings.get("settings/heat") === "on" ? 1 : 0);
			lamp.write(settings.isCurrent ? 1 : 0);
		},
	});
}
