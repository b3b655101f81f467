/** The module "balsa/alerts" on an ESP32. That name is in no folder, so its imports cannot be relative. */
import { beginAlerts } from "core/application/alerts/sender";
import { postBegin, postOutcome } from "platform/moddable/alerts/natives";

/** @param {object} cluster */
export function sendAlerts(cluster) {
	return beginAlerts(cluster, { postBegin, postOutcome });
}
