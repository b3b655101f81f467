/** The first module of an emulated board that is only a client. */
import { DeviceTextStore } from "../../platform/moddable/settings-store.ts";
import { say } from "../../platform/qemu/application/wiring.ts";
import { boot } from "../../platform/qemu/device/loop.ts";
import { ENROLMENT, parseEnrolment } from "../application/client/enrolment.ts";
import Cluster from "./balsa.js";
import { Program } from "./program.ts";

export default function main(): void {
	const program = new Program();
	boot(() => {
		program.start(Cluster);
		const enrolment = new DeviceTextStore().read(ENROLMENT);
		if (enrolment !== "") say(`starts as client ${parseEnrolment(enrolment).key.user}`);
	}, program);
}
