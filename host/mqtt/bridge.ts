/** `balsa mqtt`: wires the cluster to the broker. Only this command loads the MQTT library. */
import { FORBIDDEN } from "../../core/reasons.ts";
import { type BalsaClient, withPrefix } from "../../platform/node/client/client.ts";
import { clusterIdText } from "../../platform/node/drivers/cluster-id.ts";
import type { Target } from "../connect/target.ts";
import { Health } from "../entities/health.ts";
import { Leases } from "../entities/jobs.ts";
import { boardNamesAmong, type Declaration, entitiesAmong } from "../entities/model.ts";
import { Writer } from "../entities/writer.ts";
import { failureOf } from "../terminal/exit.ts";
import { Broker, type BrokerOptions, type State } from "./broker.ts";
import { type Command, Commands } from "./commands.ts";
import { Discovery } from "./discovery.ts";
import { follow, pause } from "./follow.ts";
import { Publisher } from "./publisher.ts";
import { Retained } from "./retained.ts";
import { Topics } from "./topics.ts";

export interface BridgeOptions extends Pick<BrokerOptions, "url" | "login" | "replacedCluster" | "say" | "warn"> {
	readonly topic: string;
	/** If it is undefined, the entities are the only keys on offer, and all jobs are. */
	readonly prefix: string | undefined;
	/** The first level of Home Assistant's discovery topics. If it is undefined, the bridge announces nothing. */
	readonly discoveryPrefix: string | undefined;
	readonly entities: readonly Declaration[];
	readonly isReadOnly: boolean;
	readonly timeoutMs: number;
}

const HEALTH_MS = 2000;

export class Bridge {
	readonly #client: BalsaClient;
	readonly #options: BridgeOptions;
	readonly #health: Health;
	readonly #topics: Topics;
	readonly #retained = new Retained();
	readonly #publisher: Publisher;
	readonly #broker: Broker;
	/** The parts that have not been read from the cluster yet. Until all are read, the topics of an earlier run stay. */
	readonly #unknown = new Set(["keys", "boards"]);
	/** Why the keys may be out of date; "" if they are current. */
	#outage = "";

	constructor(client: BalsaClient, target: Target, options: BridgeOptions) {
		const { discoveryPrefix, isReadOnly, prefix, timeoutMs, warn } = options;
		const [entities, names] = [entitiesAmong(options.entities), boardNamesAmong(options.entities)];
		const topics = new Topics(options.topic);
		const retained = this.#retained;
		const discovery = discoveryPrefix === undefined ? undefined : new Discovery(discoveryPrefix, topics, names);
		const commands = new Commands(new Writer(client, timeoutMs), prefix, entities);
		const obey = (command: Command) =>
			void commands
				.obey(command)
				.catch((error: Error) => warn(`${topics.commands}${command.levels}: ${error.message}`));
		const onCommand = isReadOnly ? undefined : obey;
		const filters = [...topics.retained, ...(discovery ? [discovery.filter] : [])];
		const cluster = clusterIdText(target);
		this.#client = client;
		this.#options = options;
		this.#health = new Health(client, target, names);
		this.#topics = topics;
		this.#publisher = new Publisher(retained, topics, discovery, entities, new Leases(client), prefix);
		const onState = this.#hear.bind(this);
		this.#broker = new Broker({ ...options, cluster, topics, retained, filters, onCommand, onState });
		retained.set(topics.clusterId, cluster);
		retained.set(topics.status, "online");
		retained.set(topics.cluster, "offline");
		if (discovery) for (const entity of entities) retained.set(...discovery.key(entity));
	}

	/** Runs until the signal. @throws CommandFailure as `Broker.run`, and if the cluster refuses the bridge from the start */
	async run(outer: AbortSignal): Promise<void> {
		const ended = new AbortController();
		const { signal } = ended;
		const end = () => ended.abort();
		outer.addEventListener("abort", end);
		const connected = this.#broker.run(signal);
		// Do not wait for the reads of the cluster to end, because a silent cluster would delay the exit.
		try {
			await Promise.race([connected, this.#followKeys(signal), this.#followBoards(signal)]);
		} finally {
			end();
			await connected;
		}
	}

	async #followKeys(signal: AbortSignal): Promise<void> {
		const { prefix = "" } = this.#options;
		const { reason } = await this.#client.rangePage(...withPrefix(prefix), { limit: 1, keysOnly: true });
		if (reason === FORBIDDEN)
			throw failureOf(reason, "this client's key may not read these keys; give its prefix with --prefix");
		await follow(
			this.#client,
			prefix,
			{
				onAll: async (pairs) => {
					await this.#publisher.setKeys(pairs);
					this.#know("keys");
					this.#setOutage("");
				},
				onChanges: (events) => this.#publisher.changeKeys(events),
				onLost: (why) => this.#setOutage(why),
			},
			signal,
		);
	}

	async #followBoards(signal: AbortSignal): Promise<void> {
		for (; !signal.aborted; await pause(HEALTH_MS, signal)) {
			const checkup = await this.#health.ask();
			this.#publisher.setBoards(checkup);
			if (checkup.boards.every(({ role }) => role !== "leader")) continue;
			this.#know("boards");
			await this.#publisher.reviewWaiters();
		}
	}

	#hear({ isFromBridge, isLeftOver, payload, topic }: State): void {
		// Other programs may have topics beside those of the outputs.
		if (`${topic}/`.startsWith(this.#topics.outputs) && !isFromBridge && !this.#retained.has(topic)) return;
		const job = this.#topics.jobAt(topic);
		if (job !== undefined && `${job}/`.startsWith(this.#options.prefix ?? "")) {
			if (isLeftOver) this.#publisher.expectJob(job);
			else if (payload.length === 0) this.#publisher.forgetJob(job);
		}
		this.#retained.hear(topic, payload);
	}

	#know(what: string): void {
		if (this.#unknown.delete(what) && this.#unknown.size === 0) this.#retained.complete();
	}

	#setOutage(why: string): void {
		if (why !== "" && why !== this.#outage) this.#options.warn(`${why}. The bridge keeps trying`);
		if (why === "" && this.#outage !== "") this.#options.say("the topics follow the cluster again");
		this.#outage = why;
		this.#retained.set(this.#topics.cluster, why === "" ? "online" : "offline");
	}
}
