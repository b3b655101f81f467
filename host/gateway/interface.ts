/** The services of etcd's API, as the interface descriptions in this folder have them. */
import { join } from "node:path";
import { loadSync, type ServiceDefinition } from "@grpc/proto-loader";

const OPTIONS = Object.freeze({ keepCase: true, enums: String, defaults: true, oneofs: true });

/** The parts of a request that have an id which the response repeats. */
interface Ids {
	ID?: unknown;
	watch_id?: unknown;
	readonly create_request?: Ids;
	readonly cancel_request?: Ids;
}

/** @returns the service with requests in which such an id is decimal text, if a number cannot hold it */
function withExactIds(service: ServiceDefinition, asText: ServiceDefinition): ServiceDefinition {
	const partOf = (request: Ids) => request.create_request ?? request.cancel_request ?? request;
	const methods = Object.entries(service).map(([name, method]) => {
		const requestDeserialize = (bytes: Buffer) => {
			const request = method.requestDeserialize(bytes);
			const part = partOf(request);
			for (const field of ["ID", "watch_id"] as const)
				if (field in part && !Number.isSafeInteger(part[field]))
					part[field] = partOf(asText[name].requestDeserialize(bytes))[field];
			return request;
		};
		return [name, { ...method, requestDeserialize }];
	});
	return Object.fromEntries(methods);
}

/**
 * @param file name of the description
 * @returns a function that finds a service by its whole name, for example `etcdserverpb.KV`
 */
export function describedIn(file: string): (service: string) => ServiceDefinition {
	const load = (longs: typeof Number | typeof String) =>
		loadSync(join(import.meta.dirname, file), { ...OPTIONS, longs }) as { [name: string]: ServiceDefinition };
	const found = load(Number);
	return (name) => (/\.(Lease|Watch)$/.test(name) ? withExactIds(found[name], load(String)[name]) : found[name]);
}
