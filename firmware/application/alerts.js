/** The module "balsa/alerts" on an ESP32. That name is in no folder, so its imports cannot be relative. */
import { beginAlerts } from "application/alerts/sender";
import { memberSupervisor } from "firmware/application/chip";
import { noteCall } from "firmware/application/standby";
import { postBegin, postOutcome } from "platform/moddable/alerts/natives";

/**
 * @param {object} cluster
 * @param {object} [options]
 */
export function sendAlerts(cluster, options = {}) {
	const sender = beginAlerts(cluster, { postBegin, postOutcome }, options);
	return noteCall(memberSupervisor(), "alerts", [], options, sender);
}
