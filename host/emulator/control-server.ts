/** The launcher's control socket: one JSON line in, one JSON line out. Only the same user may open it. */
import { createServer, type Server, type Socket } from "node:net";
import { Refusal } from "../../platform/node/refusal.ts";
import { type ControlRequest, parseRequest } from "./requests.ts";
import { checkSocketPath } from "./switch/board-port.ts";

export interface ControlReply {
	/** False if the request was refused. */
	readonly ok: boolean;
	/** One line for people; a refusal begins with its name. */
	readonly message: string;
}

const LINE_BYTES_MAX = 4096;
const CONNECTIONS_MAX = 32;

export class ControlServer {
	readonly #server: Server;
	readonly #open = new Set<Socket>();
	readonly #carryOut: (request: ControlRequest) => Promise<string>;

	private constructor(carryOut: (request: ControlRequest) => Promise<string>) {
		this.#carryOut = carryOut;
		this.#server = createServer((socket) => this.#accept(socket));
		this.#server.maxConnections = CONNECTIONS_MAX;
	}

	/** @param carryOut returns the line for people; if it throws a Refusal, the reply has the refusal's name */
	static open(path: string, carryOut: (request: ControlRequest) => Promise<string>): Promise<ControlServer> {
		checkSocketPath(path);
		const control = new ControlServer(carryOut);
		return new Promise((resolve, reject) => {
			control.#server.once("error", reject);
			control.#server.listen(path, () => resolve(control));
		});
	}

	close(): void {
		this.#server.close();
		for (const socket of this.#open) socket.destroy();
	}

	#accept(socket: Socket): void {
		this.#open.add(socket);
		let line = "";
		socket.on("error", () => {});
		socket.on("close", () => this.#open.delete(socket));
		socket.on("data", (data: Buffer) => {
			line += data.toString("utf8");
			const end = line.indexOf("\n");
			if (end < 0 && line.length <= LINE_BYTES_MAX) return;
			socket.removeAllListeners("data");
			void this.#answer(line.slice(0, Math.max(end, 0))).then((reply) => socket.end(`${JSON.stringify(reply)}\n`));
		});
	}

	async #answer(line: string): Promise<ControlReply> {
		try {
			return { ok: true, message: await this.#carryOut(parseRequest(line)) };
		} catch (error) {
			return { ok: false, message: error instanceof Refusal ? error.message : `INTERNAL: ${error}` };
		}
	}
}
