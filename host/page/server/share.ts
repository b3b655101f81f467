/** The links of `balsa view --share`. They last as long as their file, and have an address that a phone can reach. */
import { isIPv4 } from "node:net";
import { networkInterfaces } from "node:os";
import { bytesWriter, writeWhole } from "../../../platform/node/files/durable-file.ts";
import { readJson } from "../../system/text-file.ts";
import { refused } from "../../terminal/exit.ts";
import { newToken } from "./server.ts";

interface Tokens {
	readonly read: string;
	readonly write: string;
}

/** The networks of containers, virtual machines and VPNs, in which a phone usually is not. */
const VIRTUAL = /^(docker|br-|veth|virbr|vmnet|vbox|lx[cd]|cni|podman|hassio|bridge|u?tun|tap|wg|tailscale|zt)/i;

/** @returns the tokens of the file, which it creates if it is missing @throws CommandFailure */
export function tokensIn(path: string): Tokens {
	try {
		if (path === "-") throw new Error("a stream cannot keep the links");
		const found = readJson<Tokens>(path, "a file of links");
		if (found === undefined) {
			const tokens = { read: newToken(), write: newToken() };
			writeWhole(path, bytesWriter(Buffer.from(`${JSON.stringify(tokens)}\n`)), false);
			return tokens;
		}
		const isToken = (token: unknown) => typeof token === "string" && /^[0-9a-f]{32}$/.test(token);
		if (found !== null && isToken(found.read) && isToken(found.write) && found.read !== found.write) return found;
		throw new Error("it holds something other than the links of `balsa view`");
	} catch (error) {
		throw refused(`NO_VIEW: --share ${path}: ${(error as Error).message}. Name a new file in a folder of yours`);
	}
}

/** @returns the URL of a server, with this computer's address in place of "all addresses" */
export function reachable(url: string, interfaces = networkInterfaces): string {
	return url.replace(/(?<=\/\/)(0\.0\.0\.0|\[::\])/, () => {
		const found = Object.entries(interfaces())
			.sort(([a], [b]) => Number(VIRTUAL.test(a)) - Number(VIRTUAL.test(b)))
			.flatMap(([, addresses = []]) => addresses)
			.find(({ address, internal }) => isIPv4(address) && !internal && !address.startsWith("169.254."));
		return found?.address ?? "127.0.0.1";
	});
}
