/** The services of etcd's API, as the interface descriptions in this folder have them. */
import { join } from "node:path";
import { loadSync, type ServiceDefinition } from "@grpc/proto-loader";

const OPTIONS = Object.freeze({ keepCase: true, longs: Number, enums: String, defaults: true, oneofs: true });

/**
 * @param file name of the description
 * @returns a function that finds a service by its whole name, for example `etcdserverpb.KV`
 */
export function describedIn(file: string): (service: string) => ServiceDefinition {
	const found = loadSync(join(import.meta.dirname, file), OPTIONS);
	return (service) => found[service] as ServiceDefinition;
}
