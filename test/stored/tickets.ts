import { TicketSite } from "../sim/ticket-site.ts";

/** @returns by name, the files of three members that have a snapshot, and commands behind it */
export function ticketFiles(): Record<string, Uint8Array | object> {
	const site = new TicketSite();
	while (!site.world.nodes.every((node) => node.replica?.member?.snapshots.taken)) site.end(site.begin(0));
	site.flood(20, 2);
	const machine = site.dispenser();
	const images = site.world.nodes.map(({ flash, id }) => [`tickets-${id}.flash.gz`, flash.bytes]);
	return { ...Object.fromEntries(images), "tickets.json": { drawn: machine.revision, hash: machine.stateHash() } };
}
