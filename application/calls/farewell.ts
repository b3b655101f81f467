/**
 * Closes the session of a client board before the board sleeps, if the session has written more than once. A full
 * session table evicts such sessions last, so one that is left open could displace a member's idle session
 * (core/store/sessions.ts).
 */

import type { RemoteLink } from "../remote/link.ts";
import type { Runtime } from "../runtime/runtime.ts";
import { isGranting } from "./expiry.ts";
import { promise } from "./promised.ts";

/** The longest time for which the board delays its sleep while the cluster closes the board's session. */
const FAREWELL_MS = 1000;

export class Farewell {
	/** The board may sleep from this time on. */
	endMs = 0;

	begin(runtime: Runtime, link: RemoteLink): void {
		const needsSession = runtime.calls.count > 0 || isGranting(runtime);
		if (!link.hasLeader || (link.client?.attempts.session.sequence ?? 0) < 2 || needsSession) return;
		this.endMs = runtime.nowMs + FAREWELL_MS;
		const onEnd = () => (this.endMs = 0);
		promise(runtime, { subject: "sleep", verb: (client, call) => client.close(call), result() {} }).then(onEnd, onEnd);
	}
}
