/** Members with a state machine of `defineMachine`, whose flash names its kind (tickets.ts). */
import assert from "node:assert/strict";
import { OTHER_KIND } from "../../core/journal/status.ts";
import { PROFILE_A } from "../../core/limits.ts";
import { readSurvivor } from "../../core/replica/recover.ts";
import { ImageFlash } from "../../platform/node/member/image.ts";
import { DISPENSER, TicketSite } from "../sim/ticket-site.ts";
import { Golden } from "./golden.ts";

for (const golden of [new Golden("level-10"), ...Golden.having("tickets.json")])
	describe(`the tickets of ${golden.name}`, () => {
		const images = [1, 2, 3].map((id) => golden.bytes(`tickets-${id}.flash.gz`));

		it("open whole, and go on with the next one", () => {
			const site = new TicketSite({ images });
			const machine = site.dispenser();
			const { drawn, hash } = golden.json<{ drawn: number; hash: number }>("tickets.json");
			assert.deepEqual([machine.revision, machine.stateHash()], [drawn, hash]);
			site.end(site.begin(0));
			assert.deepEqual([...site.tickets.values()], [drawn + 1]);
		});

		it("do not open for another `kind`, another `stateBytes` or the store", () => {
			for (const machine of [{ ...DISPENSER, kind: 8 }, { ...DISPENSER, stateBytes: 3004 }, null])
				assert.equal(readSurvivor(new ImageFlash(images[0], images[0].length), PROFILE_A, machine), OTHER_KIND);
		});
	});
