/**
 * The gateway's pages for monitoring, over HTTP:
 *
 *   /metrics     numbers of all members for Prometheus
 *   /health      whether the cluster serves: a linearizable read succeeds. As with etcd
 *   /ready       the same; /ready/3 whether node 3 can serve
 *   /health/3    whether node 3 answers
 */
import { once } from "node:events";
import { createServer, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import type { Backend } from "../backend.ts";
import { toFailure } from "../failure.ts";
import { hostOf, isLoopback, refusalOf } from "../json/browsers.ts";
import { ANSWER_MS, healthPage, servingCheck } from "./health.ts";
import { Metrics } from "./metrics.ts";
import { whyNotReady } from "./readiness.ts";

export class Probes {
	readonly #backend: Backend;
	readonly #metrics: Metrics;
	readonly #server: Server;
	readonly #whyNotServing: () => Promise<string>;
	/** On a network, the gateway cannot know all its names. */
	#hostNames: readonly string[] | undefined;

	private constructor(backend: Backend) {
		this.#backend = backend;
		this.#metrics = new Metrics(backend);
		this.#whyNotServing = servingCheck(backend);
		this.#server = createServer(({ headers, url = "" }, response) => {
			const refusal = refusalOf(headers, this.#hostNames);
			if (refusal !== undefined) return void response.writeHead(refusal[0]).end(`${refusal[1]}\n`);
			this.#answer(url, response).catch((error) => {
				response.writeHead(500).end(`${toFailure(error).details}\n`);
			});
		});
	}

	/**
	 * @param listen HOST:PORT
	 * @param names other host names of the gateway
	 * @throws Error of the system if it cannot listen there
	 */
	static async open(backend: Backend, listen: string, names: readonly string[]): Promise<Probes> {
		const probes = new Probes(backend);
		const [, host, port] = /^\[?(.*?)\]?:(\d+)$/.exec(listen) ?? [];
		probes.#server.listen(Number(port), host);
		await once(probes.#server, "listening");
		if (isLoopback((probes.#server.address() as AddressInfo).address)) probes.#hostNames = [...names, hostOf(listen)];
		return probes;
	}

	get port(): number {
		return (this.#server.address() as { port: number }).port;
	}

	close(): void {
		this.#server.close();
		this.#server.closeAllConnections();
	}

	async #answer(url: string, response: ServerResponse): Promise<void> {
		const [, page, node] = /^\/(metrics|health|ready)(?:\/(\d+))?$/.exec(url) ?? [];
		if (page === undefined) {
			response.writeHead(404).end("pages: /metrics, /health, /ready, /health/NODE, /ready/NODE\n");
		} else if (page === "metrics") {
			const text = await this.#metrics.text(ANSWER_MS);
			response.writeHead(200, { "content-type": this.#metrics.contentType }).end(text);
		} else {
			const reason = node === undefined ? await this.#whyNotServing() : await this.#whyNot(page, Number(node));
			const { body, code } = healthPage(reason);
			response.writeHead(code, { "content-type": "application/json" });
			response.end(`${JSON.stringify(body)}\n`);
		}
	}

	async #whyNot(page: string, node: number): Promise<string> {
		const asked = (await this.#backend.statuses(ANSWER_MS)).find(({ id }) => id === node);
		if (asked === undefined) return "NO_SUCH_MEMBER";
		if (page === "health") return asked.status === undefined ? "NO_ANSWER" : "";
		return whyNotReady(asked.status);
	}
}
