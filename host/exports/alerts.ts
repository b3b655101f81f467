/**
 * Sends the problems of a site to a phone, with no computer on the site. docs/alerts.md is the guide. The chip must be an
 * ESP32-C6 or ESP32-S3.
 */
import { beginAlerts } from "../../application/alerts/sender.ts";
import type { AlertOptions } from "../../application/alerts/wording.ts";
import type { Cluster } from "../../application/cluster.ts";
import { NodePoster } from "../system/post.ts";

export type { AlertOptions };

/**
 * Posts each problem of the site and its end to a URL, and a sign of life to a second one. `balsa alerts` sets the URLs.
 * Call it once, at the start of the program, on every member. On a board, the posts go on if the program keeps crashing.
 *
 * A post has a body in JSON, whose `state` is `begun`, `ended`, `alive` or `trial`. A reminder also has `reminder: true`.
 * For example: `{ "message": "cellar: too warm (board 2)", "state": "begun", "board": 2, "code": "ALARM", "name": "cellar" }`.
 * Two fixed headers make ntfy show only `message`.
 *
 * It makes three promises:
 *
 * 1. Of the alarms that do not chatter, ten occurrences a day are each told within six minutes, once a board that knows of
 *    them can reach the server. They may all be of one alarm. Up to ten chattering alarms and Balsa's own problems do not
 *    change that. An alarm chatters if it begins more than ten times a day, and is forgiven within two quiet days.
 * 2. The last message about each problem becomes true. The more a problem repeats, the longer its other messages wait.
 * 3. A site makes fewer than 250 posts a day, apart from signs of life, while it has a majority and the server answers.
 *
 * - The living member with the lowest id posts a problem. If it has not succeeded after 30 s, the next member tries too.
 *   Nobody waits for a witness, or for a member that has never made this call.
 * - An end is posted when the problem has been gone for 30 s, and there is a majority. The alarms of a silent board do not
 *   end. An alarm that came and went before it was posted gets only its end, with its text, or a late begin if the end
 *   cannot be posted yet. Only a board that has seen the alarm since its boot has that text. Such boards go first, but one
 *   without the text may succeed first after failed posts.
 * - On a busy day, an alarm of the site that keeps returning may stay one occurrence. No reminder comes while its cause is gone.
 * - An alarm that has chattered is told again once it has stood for ten minutes, also after "Seen". If the last message has
 *   called it active, the new one is a reminder. That holds for eleven such long occurrences a day.
 * - A job that no board can run gets one message, with `board: 0`. That message waits 10 s, and so does the one about a single
 *   board's fault, so that a cause on all boards is told once. After such a stop, it waits 70 s.
 * - An alarm of the site gets one message, with `board: 0`. A plain alarm gets one for each board, and its end says if it
 *   still stands on another board. If it begins on several boards within six minutes, the first promise covers only the
 *   first message. A plain alarm that chatters on one board and later on another counts as two of the ten.
 * - "Seen" ends the reminders of one occurrence, while the problem stays listed and the
 *   contacts stay open. It covers only the problems on the page, so a board that returns can still remind of its own alarm.
 * - After 15 s without a majority, each board posts `NO_MAJORITY` and its own problems. A removed member posts nothing,
 *   unless it has never learned of its removal.
 * - Only a status from 200 to 299 counts as a success, and a redirect is not followed. The board retries one failed post
 *   after 5 s, and doubles the pause up to five minutes. Boards that reach the server in vain take turns, and the first
 *   success releases the other posts. Failed posts do not count towards the limit, unless the board restarts without an answer.
 * - A message may come more than once if a sender dies, an answer is lost, or the store is full. Boards
 *   with a full store tell each other what they post, so a message is repeated only by a board that has missed that or has
 *   restarted. If no remaining member knows of a post, the problem gets no end.
 *
 * A URL has at most 234 bytes. HTTPS needs TLS 1.2, and a certificate for the server's name that leads to one of the roots
 * in ESP-IDF's bundle. The certificate's dates are not checked, because a board may not know the date. A post begins only
 * if enough memory is free (docs/esp32.md).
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
