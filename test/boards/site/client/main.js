// Writes a reading and the time, and counts its boots, so it also closes its session. Its timer must not run while it sleeps.
import Analog from "embedded:io/analog";
import Cluster from "balsa";
import { add, timeOfDay } from "balsa/recipes";
import Digital from "pins/digital";
import Timer from "timer";

new Digital(4, Digital.Output).write(1);
const cluster = new Cluster({ retryMs: 1000 });
const { utcMs, hour, minute } = await timeOfDay(cluster, { zone: "IST-5:30" }).ready();
await cluster.put("awake", [utcMs, hour, minute].join());
await cluster.put(`sensors/${cluster.id}`, String(new Analog({ pin: 0 }).read()));
if (await cluster.delete("throw")) throw new Error("no sensor");
trace("boot ", await add(cluster, "boots"), "\n");
cluster.sleep(3000);
Timer.set(() => trace("dreams\n"), 1500);
