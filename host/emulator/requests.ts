/** Requests to a running cluster. */

import { Refusal } from "../../platform/node/refusal.ts";
import { ERASE_MS_MAX, MILLIVOLTS_MAX, PINS } from "./flash-file.ts";
import type { Member } from "./member.ts";
import type { ClusterState } from "./state.ts";
import { dotted, OUTSIDE } from "./switch/addresses.ts";
import type { Faults } from "./switch/link.ts";
import type { Switch } from "./switch/switch.ts";
import type { Tap, TapReply } from "./tap.ts";

/**
 * `from` and `to` are ids of members, or 0 for all outside processes. Without both, the request is for every link. A
 * cut is in both directions unless `oneWay` is set.
 */
export type ControlRequest =
	| {
			command: "node";
			action: "kill" | "start" | "pause" | "freeze" | "resume" | "detach" | "renew" | "remove";
			id: number;
	  }
	| { command: "node"; action: "add"; id: number; port?: number; witness?: boolean }
	| { command: "node"; action: "attach"; id: number; port: number }
	| { command: "node"; action: "erase-time"; id?: number; milliseconds: number }
	| { command: "node"; action: "pin"; id: number; pin: number; level: number }
	| { command: "node"; action: "analog"; id: number; pin: number; millivolts: number }
	| { command: "net"; action: "cut"; from: number; to: number; oneWay?: boolean }
	| { command: "net"; action: "isolate"; id: number }
	| { command: "net"; action: "loss" | "duplicate" | "reorder"; percent: number; from?: number; to?: number }
	| { command: "net"; action: "delay"; milliseconds: number; jitter?: number; from?: number; to?: number }
	| { command: "net"; action: "mtu"; id: number; bytes: number }
	| { command: "net"; action: "swap"; id: number; other: number }
	| { command: "net"; action: "router"; on: boolean; ssid?: string; password?: string; channel?: number }
	| { command: "net"; action: "record"; path: string }
	| { command: "net"; action: "heal" | "stop-recording" }
	| { command: "tap"; after: number }
	| { command: "pages" }
	| { command: "status" };

/** The target of the requests: see `Cluster`. */
interface Controlled {
	readonly ethernet: Switch;
	readonly tap: Tap;
	member(id: number): Member;
	addBoard(id: number, options: { isWitness?: boolean; port?: number }): Promise<Member>;
	renewBoard(id: number): Promise<Member>;
	removeBoard(id: number): Promise<void>;
	setEraseTime(id: number | undefined, milliseconds: number): void;
	setPin(id: number, pin: number, level: number): void;
	setAnalog(id: number, pin: number, millivolts: number): void;
	state(): ClusterState;
}

const DELAY_MS_MAX = 60_000;
/** Limits for IPv4 packets: what every host must accept (RFC 791), and what an Ethernet frame holds. */
const MTU_BYTES_MIN = 68;
const MTU_BYTES_MAX = 1500;
const PORT_MAX = 65_535;
const ID_MAX = 255;

/** Fields of each request; fields with a `?` are optional. */
const FIELDS: Readonly<Record<string, readonly string[]>> = Object.freeze({
	"node kill": ["id"],
	"node start": ["id"],
	"node pause": ["id"],
	"node freeze": ["id"],
	"node resume": ["id"],
	"node add": ["id", "port?", "witness?"],
	"node renew": ["id"],
	"node remove": ["id"],
	"node attach": ["id", "port"],
	"node detach": ["id"],
	"node erase-time": ["id?", "milliseconds"],
	"node pin": ["id", "pin", "level"],
	"node analog": ["id", "pin", "millivolts"],
	"net cut": ["from", "to", "oneWay?"],
	"net isolate": ["id"],
	"net loss": ["percent", "from?", "to?"],
	"net duplicate": ["percent", "from?", "to?"],
	"net reorder": ["percent", "from?", "to?"],
	"net delay": ["milliseconds", "jitter?", "from?", "to?"],
	"net mtu": ["id", "bytes"],
	"net swap": ["id", "other"],
	"net router": ["on", "ssid?", "password?", "channel?"],
	"net record": ["path"],
	"net stop-recording": [],
	"net heal": [],
	tap: ["after"],
	pages: [],
	status: [],
});

const CHECKS: Readonly<Record<string, (value: unknown) => boolean>> = Object.freeze({
	id: (value) => isInteger(value, 1, ID_MAX),
	from: (value) => isInteger(value, 0, ID_MAX),
	to: (value) => isInteger(value, 0, ID_MAX),
	port: (value) => isInteger(value, 1, PORT_MAX),
	milliseconds: (value) => isInteger(value, 0, DELAY_MS_MAX),
	jitter: (value) => isInteger(value, 0, DELAY_MS_MAX),
	other: (value) => isInteger(value, 1, ID_MAX),
	bytes: (value) => isInteger(value, MTU_BYTES_MIN, MTU_BYTES_MAX),
	pin: (value) => isInteger(value, 0, PINS - 1),
	level: (value) => isInteger(value, 0, 1),
	millivolts: (value) => isInteger(value, 0, MILLIVOLTS_MAX),
	after: (value) => isInteger(value, 0, Number.MAX_SAFE_INTEGER),
	percent: (value) => typeof value === "number" && value >= 0 && value <= 100,
	on: (value) => typeof value === "boolean",
	ssid: (value) => typeof value === "string" && value.length > 0,
	password: (value) => typeof value === "string",
	channel: (value) => isInteger(value, 1, 13),
	oneWay: (value) => typeof value === "boolean",
	witness: (value) => typeof value === "boolean",
	path: (value) => typeof value === "string" && value.length > 0,
});

function isInteger(value: unknown, least: number, most: number): boolean {
	return typeof value === "number" && Number.isInteger(value) && value >= least && value <= most;
}

/**
 * @param line JSON
 * @throws Refusal BAD_REQUEST for anything that is not exactly one of the requests
 */
export function parseRequest(line: string): ControlRequest {
	let value: unknown;
	try {
		value = JSON.parse(line);
	} catch {
		throw new Refusal("BAD_REQUEST", "a request is one line of JSON");
	}
	const request = Object(value) as Record<string, unknown>;
	const { command, action, ...rest } = request;
	const name = action === undefined ? String(command) : `${command} ${action}`;
	const fields = Object.hasOwn(FIELDS, name) ? FIELDS[name] : undefined;
	if (fields === undefined) throw new Refusal("BAD_REQUEST", `there is no request "${name.slice(0, 40)}"`);
	for (const field of fields) {
		const key = field.replace("?", "");
		const given = rest[key];
		delete rest[key];
		if (given === undefined ? key === field : !CHECKS[key](given))
			throw new Refusal("BAD_REQUEST", `"${name}" has a wrong value for "${key}"`);
	}
	const [unknown] = Object.keys(rest);
	if (unknown !== undefined) throw new Refusal("BAD_REQUEST", `"${name}" has no field "${unknown.slice(0, 40)}"`);
	return request as ControlRequest;
}

/**
 * @returns one line for people
 * @throws Refusal by name
 */
export async function carryOut(cluster: Controlled, request: ControlRequest): Promise<string> {
	if (request.command === "node") return carryOutNode(cluster, request);
	if (request.command === "net") return carryOutNet(cluster, request);
	if (request.command === "pages") return JSON.stringify(await openPages(cluster));
	return JSON.stringify(request.command === "tap" ? tapped(cluster, request.after) : cluster.state());
}

/** @returns the ports of the boards' pages. The first stands for the site's name, for which any running board answers */
function openPages(cluster: Controlled): Promise<number[]> {
	const { pages } = cluster.ethernet;
	const anyBoard = () => cluster.state().members.find(({ state }) => state === "running")?.id ?? 1;
	return Promise.all([pages.open(0, anyBoard), ...cluster.state().members.map(({ id }) => pages.open(id))]);
}

function tapped(cluster: Controlled, after: number): TapReply {
	const { members } = cluster.state();
	const links = members.flatMap((from) => members.map((to) => [from.id, to.id] as const));
	const cuts = links.filter(([from, to]) => from !== to && cluster.ethernet.faults(from, to).cut);
	const pins = Object.fromEntries(members.map(({ id }) => [id, cluster.member(id).output.loads]));
	const hasApplication = members.some(({ id }) => cluster.member(id).output.hasStarted);
	return { ...cluster.tap.since(after), members, cuts, pins, hasApplication };
}

async function carryOutNode(cluster: Controlled, request: ControlRequest & { command: "node" }): Promise<string> {
	if (request.action === "erase-time") {
		if (request.milliseconds > ERASE_MS_MAX)
			throw new Refusal("OUT_OF_RANGE", `an erase takes at most ${ERASE_MS_MAX} ms`);
		cluster.setEraseTime(request.id, request.milliseconds);
		return `an erase takes ${request.milliseconds} ms on ${request.id === undefined ? "every board" : `board ${request.id}`}`;
	}
	const { id } = request;
	if (request.action === "add") {
		const { port, witness = false } = request;
		return added(await cluster.addBoard(id, { isWitness: witness, ...(port === undefined ? {} : { port }) }));
	}
	const member = cluster.member(id);
	switch (request.action) {
		case "renew":
			return added(await cluster.renewBoard(id));
		case "remove":
			if (member.state === "host") {
				await cluster.removeBoard(id);
				return `member ${id} has no place here any longer; its process still runs`;
			}
			await cluster.removeBoard(id);
			return `board ${id} is gone, and its flash with it`;
		case "kill":
			if (member.state === "off") throw new Refusal("NOT_RUNNING", `board ${id} is off`);
			if (member.state === "host") throw new Refusal("HOST_MEMBER", `member ${id} runs on the host`);
			await member.switchOff();
			return `board ${id} is off`;
		case "start":
			await member.switchOn();
			return `board ${id} runs (process ${member.record.pid})`;
		case "pause":
			member.pause();
			return `board ${id} is paused: real time continues`;
		case "freeze":
			await member.freeze();
			return `board ${id} is frozen: its clock stands still`;
		case "resume":
			await member.resume();
			return `board ${id} runs`;
		case "pin":
			cluster.setPin(id, request.pin, request.level);
			return `input ${request.pin} of board ${id} is ${request.level}`;
		case "analog":
			cluster.setAnalog(id, request.pin, request.millivolts);
			return `input ${request.pin} of board ${id} has ${request.millivolts / 1000} V`;
		case "attach":
			member.giveToHost();
			cluster.ethernet.attach(id, request.port);
			return `member ${id} is the process at 127.0.0.1:${request.port}`;
		case "detach":
			member.takeFromHost();
			cluster.ethernet.detach(id);
			return `member ${id} is its board again, which is off`;
	}
}

function added({ record, state }: Member): string {
	const { id, incarnation } = record;
	const where = state === "host" ? "is a process of the host" : `runs (process ${record.pid})`;
	return `board ${id} ${where}, and waits as ${id}.${incarnation} to be added`;
}

function carryOutNet(cluster: Controlled, request: ControlRequest & { command: "net" }): string {
	const { ethernet } = cluster;
	switch (request.action) {
		case "cut":
			checkEndpoints(cluster, request.from, request.to);
			ethernet.setFaults(request.from, request.to, { cut: true });
			if (request.oneWay !== true) ethernet.setFaults(request.to, request.from, { cut: true });
			return request.oneWay === true
				? `frames from ${nameOf(request.from)} to ${nameOf(request.to)} are lost`
				: `the cable between ${nameOf(request.from)} and ${nameOf(request.to)} is cut`;
		case "isolate":
			cluster.member(request.id);
			ethernet.setFaults(request.id, undefined, { cut: true });
			ethernet.setFaults(undefined, request.id, { cut: true });
			return `member ${request.id} is isolated`;
		case "loss":
			return change(cluster, request, { lossPercent: request.percent }, `${request.percent} % are lost`);
		case "duplicate":
			return change(cluster, request, { duplicatePercent: request.percent }, `${request.percent} % come twice`);
		case "reorder":
			return change(cluster, request, { reorderPercent: request.percent }, `${request.percent} % overtake others`);
		case "delay": {
			const faults = { delayMs: request.milliseconds, jitterMs: request.jitter ?? 0 };
			const most = faults.jitterMs > 0 ? ` to ${faults.delayMs + faults.jitterMs}` : "";
			return change(cluster, request, faults, `each comes ${faults.delayMs}${most} ms later`);
		}
		case "mtu":
			cluster.member(request.id);
			ethernet.setFaults(request.id, undefined, { mtuBytes: request.bytes });
			ethernet.setFaults(undefined, request.id, { mtuBytes: request.bytes });
			return `packets of more than ${request.bytes} bytes are lost on their way to member ${request.id} and from it`;
		case "swap":
			return swapAddresses(cluster, request.id, request.other);
		case "router":
			ethernet.setRouter(request.on, request);
			if (request.ssid !== undefined) return `the router ${request.ssid} is ${request.on ? "on" : "off"}`;
			return request.on
				? "the router is on"
				: "the router is off: only the spare path connects boards, and no command reaches them";
		case "record":
			try {
				ethernet.record(request.path);
			} catch (error) {
				throw new Refusal("BAD_PATH", `cannot record: ${(error as Error).message}`);
			}
			return `frames are recorded in ${request.path}`;
		case "stop-recording":
			return `the recording is closed; ${ethernet.stopRecording()} frames did not fit`;
		case "heal":
			ethernet.heal();
			return "the network has no faults";
	}
}

function swapAddresses(cluster: Controlled, id: number, other: number): string {
	if (id === other) throw new Refusal("BAD_REQUEST", "a member cannot exchange its address with itself");
	for (const chosen of [id, other])
		if (cluster.member(chosen).state === "host")
			throw new Refusal("HOST_MEMBER", `member ${chosen} runs on the host, where the switch cannot change its address`);
	cluster.ethernet.swapAddresses(id, other);
	const at = (chosen: number) => `${chosen} is at ${dotted(cluster.ethernet.addressOf(chosen))}`;
	return `board ${at(id)} now, and board ${at(other)}`;
}

function change(
	cluster: Controlled,
	where: { from?: number; to?: number },
	faults: Partial<Faults>,
	what: string,
): string {
	checkEndpoints(cluster, where.from, where.to);
	cluster.ethernet.setFaults(where.from, where.to, faults);
	return `frames from ${nameOf(where.from)} to ${nameOf(where.to)}: ${what}`;
}

/** @returns the name of an end of a link */
function nameOf(endpoint: number | undefined): string {
	if (endpoint === undefined) return "all";
	return endpoint === OUTSIDE ? "the host" : `member ${endpoint}`;
}

function checkEndpoints(cluster: Controlled, from: number | undefined, to: number | undefined): void {
	for (const endpoint of [from, to]) if (endpoint !== undefined && endpoint !== OUTSIDE) cluster.member(endpoint);
	if (from !== undefined && from === to)
		throw new Refusal("BAD_REQUEST", "there is no link from an endpoint to itself");
}
