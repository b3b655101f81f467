// Each board is a charger for a car. All hang on one fuse of 32 A, so a third car waits until another one leaves.
import Cluster from "balsa";
import { share } from "balsa/recipes";
import Digital from "pins/digital";
import Timer from "timer";

const FUSE_AMPERES = 32;
const CAR_AMPERES = 16;
const CONTACTOR_PIN = 4;

export default function main() {
	const plug = new Digital(0, Digital.InputPullUp);
	const cluster = new Cluster();

	let mine;
	Timer.repeat(() => {
		const hasCar = plug.read() === 0;
		if (hasCar && !mine) {
			mine = share(cluster, "fuse", { total: FUSE_AMPERES, amount: CAR_AMPERES });
			// The contactor opens if this board is cut off or hangs, before the others give its share away.
			mine.output(CONTACTOR_PIN).write(1);
		}
		if (!hasCar && mine) {
			mine.close();
			mine = undefined;
		}
	}, 100);
}
