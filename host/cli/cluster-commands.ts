/** The commands node and net, for the boards and cables of the local cluster. */
import { resolve } from "node:path";
import { Argument, type Command, InvalidArgumentError } from "commander";
import { control } from "../connect/control.ts";
import { MILLIVOLTS_MAX, PINS } from "../emulator/flash-file.ts";
import type { ControlRequest } from "../emulator/requests.ts";
import type { RouterOptions } from "../emulator/switch/routers.ts";
import { usage } from "../terminal/exit.ts";
import { example } from "../terminal/help.ts";
import type { Output } from "../terminal/output.ts";
import { integer, memberId } from "../terminal/parse.ts";
import { printFrames } from "./print-frames.ts";

const percent = integer(0, 100);
const milliseconds = integer(0, 60_000);
const port = integer(1, 65_535);
const mtuBytes = integer(68, 1500);
/** A member, or 0 for all processes that are not boards. */
const endpoint = integer(0, 255);

interface LinkOptions {
	from?: number;
	to?: number;
}

async function run(output: Output, request: ControlRequest): Promise<void> {
	output.out(`${await control(request)}\n`);
}

const NODE_ACTIONS = [
	["kill", "Cut the power: kill -9 of the board's QEMU, whatever it is doing."],
	["start", "Boot a board that was killed, from its own flash."],
	["pause", "Stop the process (SIGSTOP): real time goes on, so the board wakes up late."],
	["freeze", "Stop the machine (QMP stop): the board's own clock stops too."],
	["resume", "Continue after pause or freeze."],
	[
		"renew",
		"Replace this board by a blank one with the member's next incarnation. The board's data is lost, so make a backup first. Then `balsa member replace` brings it into the cluster.",
	],
	["remove", "Remove a board with its flash; run `balsa member remove` first."],
] as const;

export function addNodeCommands(balsa: Command, output: Output): void {
	const node = balsa
		.command("node")
		.description(
			"Control the emulated boards of the local cluster: cut their power, pause them, set their inputs, add or remove one.",
		)
		.addHelpText("after", example("node kill 2", "node start 2"));
	for (const [action, description] of NODE_ACTIONS)
		node
			.command(action)
			.argument("<member>", "id of the member", memberId)
			.description(description)
			.addHelpText("after", example(`node ${action} 2`))
			.action((id: number) => run(output, { command: "node", action, id }));
	node
		.command("add")
		.argument("<member>", "id of the new board", memberId)
		.option("--host <port>", "use the process at this UDP port of the host instead of a board", port)
		.option("--witness", "make it a witness, which votes but stores no keys")
		.description("Start an additional, blank board. Then `balsa member add` brings it into the cluster.")
		.addHelpText("after", example("node add 6", "node add 6 --host 7106"))
		.action((id: number, { host, witness }: { host?: number; witness?: boolean }) => {
			const port = host === undefined ? {} : { port: host };
			return run(output, { command: "node", action: "add", id, ...port, ...(witness ? { witness } : {}) });
		});
	node
		.command("erase-time")
		.argument("<ms>", "milliseconds that a flash erase takes", milliseconds)
		.argument("[member]", "id of the member; all boards when left out", memberId)
		.description("Make the flash slower or faster.")
		.addHelpText("after", example("node erase-time 400", "node erase-time 45 2"))
		.action((time: number, id?: number) =>
			run(output, { command: "node", action: "erase-time", milliseconds: time, ...(id === undefined ? {} : { id }) }),
		);
	node
		.command("pin")
		.argument("<member>", "id of the member", memberId)
		.argument("<pin>", "number of the pin", integer(0, PINS - 1))
		.argument("<level>", "0 or 1", integer(0, 1))
		.description("Drive an input of the program of `balsa start --app`, as a button or a sensor does.")
		.addHelpText("after", example("node pin 2 0 0", "node pin 2 0 1"))
		.action((id: number, pin: number, level: number) =>
			run(output, { command: "node", action: "pin", id, pin, level }),
		);
	node
		.command("analog")
		.argument("<member>", "id of the member", memberId)
		.argument("<pin>", "number of the pin", integer(0, PINS - 1))
		.argument("<volts>", "0 to 3.3", millivoltsOf)
		.description("Give an analog input of the program of `balsa start --app` a voltage.")
		.addHelpText("after", example("node analog 2 0 1.25"))
		.action((id: number, pin: number, millivolts: number) =>
			run(output, { command: "node", action: "analog", id, pin, millivolts }),
		);
}

function millivoltsOf(volts: string): number {
	const millivolts = /^\d+(\.\d+)?$/.test(volts) ? Math.round(1000 * Number(volts)) : Infinity;
	if (millivolts > MILLIVOLTS_MAX) throw new InvalidArgumentError("It must be a number of volts from 0 to 3.3.");
	return millivolts;
}

/** Adds the options for links: all links, unless --from or --to is given. */
function addLinkOptions(command: Command): Command {
	return command
		.option("--from <member>", "only frames from this member, 0 for the host", endpoint)
		.option("--to <member>", "only frames to this member, 0 for the host", endpoint);
}

function linksOf(options: LinkOptions): LinkOptions {
	if (options.from !== undefined && options.from === options.to)
		throw usage("a member has no cable to itself; name two different members");
	return {
		...(options.from === undefined ? {} : { from: options.from }),
		...(options.to === undefined ? {} : { to: options.to }),
	};
}

const FRAME_FAULTS = [
	["loss", "Lose frames at random."],
	["duplicate", "Deliver frames twice at random."],
	["reorder", "Let frames overtake others at random."],
] as const;

const WHOLE_NET_ACTIONS = [
	["stop-recording", "Close the file of the recording."],
	[
		"heal",
		"Reconnect all links, switch the router on, and end all loss, duplication, reordering and delay. Exchanged addresses stay exchanged.",
	],
] as const;

export function addNetCommands(balsa: Command, output: Output): void {
	const net = balsa
		.command("net")
		.description("Cut, slow down and heal the network of the local cluster.")
		.addHelpText("after", example("net isolate 3", "net loss 10 --from 1 --to 2", "net heal"));
	net
		.command("cut")
		.argument("<member>", "id of a member, 0 for the host", endpoint)
		.argument("<other>", "id of another", endpoint)
		.option("--one-way", "only frames from the first to the second are lost")
		.description("Cut the cable between two members, in both directions.")
		.addHelpText("after", example("net cut 1 2", "net cut 1 0 --one-way"))
		.action((from: number, to: number, options: { oneWay?: boolean }) => {
			linksOf({ from, to });
			return run(output, { command: "net", action: "cut", from, to, ...(options.oneWay ? { oneWay: true } : {}) });
		});
	net
		.command("isolate")
		.argument("<member>", "id of the member", memberId)
		.description("Cut a member off from all others and from the host.")
		.addHelpText("after", example("net isolate 3"))
		.action((id: number) => run(output, { command: "net", action: "isolate", id }));
	for (const [action, description] of FRAME_FAULTS)
		addLinkOptions(net.command(action))
			.argument("<percent>", "percentage of the frames, 0 to 100", percent)
			.description(description)
			.addHelpText("after", example(`net ${action} 10`, `net ${action} 10 --from 1 --to 2`))
			.action((value: number, options: LinkOptions) =>
				run(output, { command: "net", action, percent: value, ...linksOf(options) }),
			);
	addLinkOptions(net.command("delay"))
		.argument("<ms>", "delay in milliseconds, 0 to 60000", milliseconds)
		.option("--jitter <ms>", "add up to this many milliseconds at random", milliseconds)
		.description("Delay every frame.")
		.addHelpText("after", example("net delay 20", "net delay 20 --jitter 10 --to 3"))
		.action((time: number, { jitter, ...links }: LinkOptions & { jitter?: number }) => {
			const extra = jitter === undefined ? {} : { jitter };
			return run(output, { command: "net", action: "delay", milliseconds: time, ...extra, ...linksOf(links) });
		});
	net
		.command("mtu")
		.argument("<member>", "id of the member", memberId)
		.argument("<bytes>", "largest IPv4 packet with its headers, 68 to 1500 bytes", mtuBytes)
		.description("Lose longer packets to and from a member, as behind a tunnel, without any error message.")
		.addHelpText("after", example("net mtu 3 600"))
		.action((id: number, bytes: number) => run(output, { command: "net", action: "mtu", id, bytes }));
	net
		.command("swap")
		.argument("<member>", "id of a member", memberId)
		.argument("<other>", "id of another", memberId)
		.description("Exchange the addresses of two boards, as a router may do; a second time restores them.")
		.addHelpText("after", example("net swap 1 2"))
		.action((id: number, other: number) => run(output, { command: "net", action: "swap", id, other }));
	net
		.command("router")
		.addArgument(new Argument("<power>", "the router's power").choices(["off", "on"]))
		.description(
			"Switch the boards' Wi-Fi router off or on. Without it, only the spare path connects them (docs/network.md).",
		)
		.option("--ssid <name>", "a further router with this name; the first router takes all other names")
		.option("--password <text>", "the only password that the router takes; at first it takes any")
		.option("--channel <number>", "the router's channel, at first 6", integer(1, 13))
		.addHelpText("after", example("net router off", "net router on"))
		.action((power: string, options: RouterOptions) =>
			run(output, { command: "net", action: "router", on: power === "on", ...options }),
		);
	net
		.command("record")
		.argument("<file>", "file for the frames, for Wireshark (pcap); - prints them until Ctrl-C")
		.description("Record all frames in a file until stop-recording.")
		.addHelpText("after", example("net record /tmp/frames.pcap"))
		.action((file: string) =>
			file === "-" ? printFrames(output) : run(output, { command: "net", action: "record", path: resolve(file) }),
		);
	for (const [action, description] of WHOLE_NET_ACTIONS)
		net
			.command(action)
			.description(description)
			.addHelpText("after", example(`net ${action}`))
			.action(() => run(output, { command: "net", action }));
}
