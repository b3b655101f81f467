/** The network between the bridge and the broker. */
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Socket } from "node:net";
import { generate, parser } from "mqtt-packet";

const LATE_MS = 500;

export class Relay {
	/** Changes what the bridge sends, as latin1. */
	change = (sent: string): string => sent;
	/** A message from the broker on this topic comes so late that the answers behind it overtake it. */
	lateTopic: string | undefined;
	readonly #server = createServer();
	readonly #toBroker: Socket[] = [];

	/** The broker never hears that a connection has ended, as after a power cut of the bridge's computer. */
	static async to(port: number): Promise<Relay> {
		const relay = new Relay();
		relay.#server.on("connection", (near) => {
			const far = connect(port, "127.0.0.1");
			relay.#toBroker.push(far);
			near.on("error", () => {}).on("data", (data) => far.write(relay.change(data.toString("latin1")), "latin1"));
			far.on("error", () => {}).on("data", relay.#passingTo(near));
			far.on("close", () => near.destroy());
		});
		await once(relay.#server.listen(0, "127.0.0.1"), "listening");
		return relay;
	}

	#passingTo(near: Socket): (data: Buffer) => void {
		if (this.lateTopic === undefined) return (data) => near.write(data);
		const packets = parser({ protocolVersion: 5 }).on("packet", (packet) => {
			const write = () => near.write(generate(packet, { protocolVersion: 5 }));
			if (packet.cmd === "publish" && packet.topic === this.lateTopic) setTimeout(write, LATE_MS);
			else write();
		});
		return (data) => packets.parse(data);
	}

	get url(): string {
		return `mqtt://127.0.0.1:${(this.#server.address() as AddressInfo).port}`;
	}

	/** Holds back what the broker sends. */
	pause(): void {
		for (const socket of this.#toBroker) socket.pause();
	}

	resume(): void {
		for (const socket of this.#toBroker) socket.resume();
	}

	close(): void {
		for (const socket of this.#toBroker) socket.destroy();
		this.#server.close();
	}
}
