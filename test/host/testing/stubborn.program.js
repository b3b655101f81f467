// A pump that ignores onStop.
import Cluster from "balsa";
import Digital from "pins/digital";

new Cluster().lead("pump", { onStart: () => Digital.write(4, 1), onStop() {} });
