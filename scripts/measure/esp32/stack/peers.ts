/** The other two members of the measured board's cluster, and the natives that connect the board to them. */
import type { Limits } from "../../../../core/limits.ts";
import type { Flash, Network } from "../../../../core/ports.ts";
import { formatNode } from "../../../../core/replica/format.ts";
import { LsmReplica } from "../../../../core/replica/lsm/replica.ts";
import {
	DEFAULT_PORT,
	initialConfiguration,
	parseAddress,
	parseIdentity,
} from "../../../../firmware/board/identity.ts";
import { parseKey } from "../../../../firmware/board/key.ts";
import { native as loneNative, state } from "../../../../firmware/emulated/chip/stand-ins.ts";
import { NATIVE_CIPHER } from "../../../../platform/native/cipher.ts";
import { flashErase, flashProgram, flashRead, flashSize, random32 } from "../../../../platform/qemu/board";
import { CLUSTER, KEY, membersText } from "../budget.firmware.ts";

export const MEMBERS = 3;

/** Each member has a third of the flash. The board has the first. */
export const partitionBytes = (): number => flashSize() / MEMBERS;

class Socket implements Network {
	sourceAddress = 0;
	readonly sourcePort = DEFAULT_PORT;
	/** While this is true, the member neither sends nor receives. */
	isCut = false;
	private readonly address: number;
	private readonly queue: { source: number; bytes: Uint8Array }[] = [];

	constructor(id: number) {
		this.address = parseAddress(`192.168.100.10${id}`);
	}

	receive(buffer: Uint8Array): number {
		const datagram = this.queue.shift();
		if (datagram === undefined) return 0;
		this.sourceAddress = datagram.source;
		buffer.set(datagram.bytes);
		return datagram.bytes.length;
	}

	send(address: number, _port: number, buffer: Uint8Array, length: number): void {
		for (let id = 1; id <= MEMBERS && !this.isCut; id++) {
			const target = socketOf(id);
			if (target.address === address && !target.isCut)
				target.queue.push({ source: this.address, bytes: buffer.slice(0, length) });
		}
	}
}

/** Modules are in flash, so the sockets are a global. */
export function socketOf(id: number): Socket {
	const sockets = ((globalThis as { sockets?: Socket[] }).sockets ??= []);
	return (sockets[id] ??= new Socket(id));
}

/** Formats a member and boots it. */
export function startPeer(id: number, limits: Limits): LsmReplica {
	const start = (id - 1) * partitionBytes();
	const flash: Flash = {
		size: partitionBytes(),
		sectorSize: 4096,
		stallMsMax: 0,
		read: (offset, target, at, length) => flashRead(start + offset, target, at, length),
		program: (offset, source, at, length) => flashProgram(start + offset, source, at, length),
		erase: (offset) => flashErase(start + offset),
	};
	const identity = parseIdentity(CLUSTER, String(id), membersText(MEMBERS), "000000000000");
	const configuration = initialConfiguration(identity, limits.members);
	formatNode(flash, limits, { ...identity, incarnation: 1 }, configuration, 0, [parseKey(KEY)]);
	const ports = {
		network: socketOf(id),
		flash,
		clock: { milliseconds: () => state().nowMs },
		entropy: { random32 },
		trace: { event: () => undefined },
		gauges: { gauge: () => 0 },
		cipher: NATIVE_CIPHER,
	};
	return new LsmReplica(ports, limits);
}

const NATIVES: Partial<typeof import("../../../../platform/moddable/natives")> = {
	partitionOpen: partitionBytes,
	datagramReceive: (buffer) => socketOf(1).receive(buffer),
	datagramAddress: () => socketOf(1).sourceAddress,
	datagramPort: () => DEFAULT_PORT,
	datagramSend: (address, port, buffer, length) => socketOf(1).send(address, port, buffer, length),
};

/** As `native` of stand-ins.ts, for a board with a network. */
export function native(name: keyof typeof NATIVES): unknown {
	return NATIVES[name] ?? loneNative(name);
}
