/** Lets commands reach simulated chips. */
import { randomInt } from "node:crypto";
import { createSocket, type Socket } from "node:dgram";
import { once } from "node:events";
import { DEFAULT_PORT } from "../../../firmware/board/identity.ts";
import type { Air, Datagram } from "../../../host/testing/esp32/air.ts";
import { addressName, addressNumber } from "../../../platform/node/drivers/network.ts";

/** Gives each chip a socket at its own address, which is one of the loopback network. */
export async function bridge(air: Air): Promise<Socket[]> {
	air.subnet = `127.${randomInt(1, 255)}.${randomInt(1, 255)}`;
	const sockets = Array.from({ length: air.antennas.length }, async (_, at) => {
		const own = addressNumber(`${air.subnet}.${11 + at}`);
		const askers = new Set<string>();
		const socket = createSocket("udp4", (bytes, { address, port }) => {
			askers.add(`${addressNumber(address)} ${port}`);
			air.send({ from: addressNumber(address), fromPort: port, to: own, toPort: DEFAULT_PORT, bytes });
		});
		const hear = ({ bytes, from, to, toPort }: Datagram) => {
			if (from === own && askers.has(`${to} ${toPort}`)) socket.send(bytes, toPort, addressName(to));
		};
		air.devices.push({ run: () => {}, hear });
		await once(socket.bind(DEFAULT_PORT, addressName(own)), "listening");
		return socket;
	});
	return Promise.all(sockets);
}
