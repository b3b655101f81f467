/** Calls of etcd's API, as the gateway describes it. */
import { Client, type ClientDuplexStream, credentials, type ServiceError } from "@grpc/grpc-js";
import type { MethodDefinition, ServiceDefinition } from "@grpc/proto-loader";
import { describedIn } from "../../host/gateway/interface.ts";

const DEADLINE_MS = 20_000;

/** etcd refused a call. */
export class EtcdRefusal extends Error {}

export class EtcdClient {
	private readonly client: Client;
	private readonly find: (service: string) => ServiceDefinition;
	private readonly group: string;

	/**
	 * @param address HOST:PORT
	 * @param description,group file and package of the services
	 */
	constructor(address: string, description = "etcd.proto", group = "etcdserverpb") {
		// Without this option, all clients of a process share one connection.
		this.client = new Client(address, credentials.createInsecure(), { "grpc.use_local_subchannel_pool": 1 });
		this.find = describedIn(description);
		this.group = group;
	}

	/** Waits until etcd answers. */
	ready(): Promise<void> {
		return new Promise((resolve, reject) => {
			this.client.waitForReady(Date.now() + DEADLINE_MS, (error) => (error === undefined ? resolve() : reject(error)));
		});
	}

	/**
	 * @param name SERVICE.METHOD
	 * @throws EtcdRefusal with etcd's own words
	 */
	call<Response>(name: string, request: object, timeoutMs = DEADLINE_MS): Promise<Response> {
		const { path, requestSerialize, responseDeserialize } = this.method(name);
		const options = { deadline: Date.now() + timeoutMs };
		return new Promise((resolve, reject) => {
			const take = (error: ServiceError | null, response?: object) => {
				if (error === null) resolve(response as Response);
				else reject(error.details.startsWith("etcdserver: ") ? new EtcdRefusal(error.details) : error);
			};
			this.client.makeUnaryRequest(path, requestSerialize, responseDeserialize, request, options, take);
		});
	}

	stream(name: string): ClientDuplexStream<object, object> {
		const { path, requestSerialize, responseDeserialize } = this.method(name);
		return this.client.makeBidiStreamRequest(path, requestSerialize, responseDeserialize);
	}

	close(): void {
		this.client.close();
	}

	private method(name: string): MethodDefinition<object, object> {
		const [service, method] = name.split(".");
		return this.find(`${this.group}.${service}`)[method];
	}
}
