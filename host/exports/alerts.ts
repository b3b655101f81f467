/**
 * Sends the problems of a site to a phone, with no computer on the site. docs/alerts.md is the guide. On an ESP32-C6 or
 * ESP32-S3, the program's manifest must include `manifest-alerts.json`. A build with plain `mcconfig` also needs the
 * lines of `platform/moddable/alerts/sdkconfig.defaults`.
 */
import { beginAlerts } from "../../core/application/alerts/sender";
import type { AlertOptions } from "../../core/application/alerts/wording";
import type { Cluster } from "../../core/application/cluster";
import { NodePoster } from "../system/post";

export type { AlertOptions };

/**
 * Posts each problem of the site and its end to a URL, and a sign of life to a second one. `balsa alerts` sets the URLs.
 * Call it once, at the start of the program, on every member. On a board, the posts go on if the program keeps crashing.
 *
 * A post has a body in JSON, whose `state` is `begun`, `ended`, `alive` or `trial`. A reminder also has `reminder: true`.
 * For example: `{ "message": "cellar: too warm (board 2)", "state": "begun", "board": 2, "code": "ALARM", "name": "cellar" }`.
 * Two fixed headers make ntfy show only `message`.
 *
 * - The living member with the lowest id posts a problem. If it has not succeeded after 30 s, the next member tries too.
 *   Below cluster level 5, each board posts only its own problems, so nobody posts a dead board.
 * - An end is posted when the problem has been gone for 30 s, and there is a majority. The alarms of a silent board do not
 *   end. An alarm that came and went in an outage gets only its end. From level 7 on, it gets a late begin if the end
 *   cannot be posted yet.
 * - An alarm of the site gets one message, with `board: 0`. A plain alarm gets one for each board, and its end says if it
 *   still stands on another board. "Seen" ends the reminders of one occurrence, while the problem stays listed and the
 *   contacts stay open. It covers only the problems on the page, so a board that returns can still remind of its own alarm.
 * - After 15 s without a majority, each board posts `NO_MAJORITY` and its own problems. A removed member posts nothing,
 *   unless it has never learned of its removal.
 * - Only a status from 200 to 299 counts as a success, and a redirect is not followed. The board retries one failed post
 *   after 5 s, and doubles the pause up to five minutes. Boards that reach the server in vain take turns, and the first
 *   success releases the other posts. Failed posts do not count towards the limit, unless the board restarts without an answer.
 * - The site posts up to 32 messages at once, and then one every ten minutes, also across restarts. Ends and reminders are
 *   held back after 16. A problem with a new name still goes out at once, from a reserve of 24 that gains one every two
 *   hours. Together that makes 212 posts a day.
 * - From level 7 on, the limit does not hold back the first 12 begins, 12 reminders and 12 ends of the program's alarms, and
 *   then one of each every 40 minutes. Other posts wait longer for it, and a single day can have 36 more. While the store
 *   records no posts, the 40 minutes grow to at most two hours. Without a majority, each member has those 36, so many
 *   alarms can take a site beyond 250 posts a day.
 * - A message may come more than once if a sender dies, an answer is lost, or the store is full. From level 7 on, boards
 *   with a full store tell each other what they post, so a message is repeated only by a board that has missed that or has
 *   restarted. If no remaining member knows of a post, the problem gets no end.
 * - A post that the store cannot record counts towards the limit once for each member. The reserve then grows so far that a
 *   board can post 17 problems. If all boards of a large site do that, five stay below 250 a day, but six may not.
 *
 * A URL has at most 234 bytes. HTTPS needs TLS 1.2, and a certificate for the server's name that leads to one of the roots
 * in ESP-IDF's bundle. The certificate's dates are not checked, because a board may not know the date. A post begins only
 * if enough memory is free (docs/esp32-budget.md).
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
