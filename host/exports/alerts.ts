/**
 * Sends the problems of a site to a phone, with no computer on the site. docs/operate.md is the guide. On an ESP32-C6 or
 * ESP32-S3, the program's manifest must include `manifest-alerts.json`.
 */
import { beginAlerts } from "../../core/application/alerts/sender";
import type { AlertOptions } from "../../core/application/alerts/wording";
import type { Cluster } from "../../core/application/cluster";
import { NodePoster } from "../system/post";

export type { AlertOptions };

/**
 * Posts each problem of the site and its end to a URL, and a sign of life to a second one. `balsa alerts` sets the URLs.
 * Call it once, at the start of the program, on every member. On a board, the posts go on if the program keeps crashing.
 * @returns an object whose `close()` ends the posts of this board
 * @throws `TypeError` on a client
 * @example
 * import Cluster from "balsa";
 * import { sendAlerts } from "balsa/alerts";
 *
 * sendAlerts(new Cluster(), { site: "Sump", boards: { 1: "Left pump" }, remindMinutes: 15 });
 */
export function sendAlerts(cluster: Cluster, options?: AlertOptions): { close(): void } {
	return beginAlerts(cluster, new NodePoster(), options);
}
