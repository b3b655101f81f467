/**
 * The first module on an ESP32. It starts the application's module `main`, which may await at its top level.
 *
 * The SDK's own start refuses such a module. With MODDEF_MAIN_ASYNC it takes one, but then ignores what the module throws
 * (`setStepDoneRejected` in xsHosts.c). A broken update would neither say why nor return to the old image.
 */
import Cluster from "balsa";

function run() {
	return import("main").then(({ default: main }) => ({ result: typeof main === "function" ? main() : undefined }));
}

/** Only a program that imports the page or the alerts has their code, so their names cannot stand here. */
function importByName(name) {
	return import(name);
}

export default function start(load = importByName) {
	Cluster.supervisor().start(run, Cluster, load);
}
