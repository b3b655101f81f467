// Keeps the radio for itself, and then makes a mistake.
import Cluster from "balsa";
import Timer from "timer";

new Cluster({ radio: { address: "10.0.0.7" } });
Timer.set(() => new Cluster(), 5000);
