/** The ports of a node on an ESP32. */
import config from "mc/config";
import type { Flash, Network, Trace } from "../../core/ports";
import type { NodePorts } from "../../core/replica/node-ports";
import { DeviceClock } from "../../platform/moddable/clock";
import { DeviceEntropy } from "../../platform/moddable/entropy";
import { DeviceGauges } from "../../platform/moddable/gauges";
import { NATIVE_CIPHER } from "../../platform/native/cipher";
import { NATIVE_FIRMWARE } from "../../platform/native/firmware";

export function devicePorts(network: Network, flash: Flash, trace: Trace): NodePorts {
	return {
		network,
		flash,
		clock: new DeviceClock(),
		entropy: new DeviceEntropy(),
		trace,
		gauges: new DeviceGauges(),
		cipher: NATIVE_CIPHER,
		firmware: NATIVE_FIRMWARE,
		integrityOnly: config["integrityOnly"] === "1",
		startsInSlices: true,
	};
}
