/** Requests of HTTP to any server of etcd's API. */
import { execFile } from "node:child_process";
import { once } from "node:events";
import { type ClientRequest, type IncomingMessage, type OutgoingHttpHeaders, request } from "node:http";
import { createInterface } from "node:readline";
import { promisify } from "node:util";

export const base64 = (text: string) => Buffer.from(text).toString("base64");

/** @returns what curl prints. It reads no settings of the user, and takes no proxy */
export async function curl(...words: string[]): Promise<string> {
	return (await promisify(execFile)("curl", ["-q", "-sS", "--noproxy", "*", ...words])).stdout;
}

/** @param route METHOD PATH, or only the path for POST */
export function begin(address: string, route: string, headers: OutgoingHttpHeaders = {}): ClientRequest {
	const [path, method = "POST"] = route.split(" ").reverse();
	return request(`http://${address}${path}`, { method, headers, agent: false }).on("error", () => {});
}

export async function linesOf(asked: ClientRequest): Promise<{ code: number; lines: AsyncIterableIterator<string> }> {
	const [response]: IncomingMessage[] = await once(asked, "response");
	const reader = createInterface(response).on("error", () => {});
	return { code: Number(response.statusCode), lines: reader[Symbol.asyncIterator]() };
}

/** @param linesMax so many lines of a stream are read */
export async function ask(
	address: string,
	route: string,
	body: object | string = "",
	headers: OutgoingHttpHeaders = {},
	linesMax = Infinity,
): Promise<{ readonly code: number; readonly text: string }> {
	const asked = begin(address, route, headers).end(typeof body === "string" ? body : JSON.stringify(body));
	const { code, lines } = await linesOf(asked);
	const found: string[] = [];
	for await (const line of lines) if (found.push(line) === linesMax) break;
	asked.destroy();
	return { code, text: found.join("\n") };
}
