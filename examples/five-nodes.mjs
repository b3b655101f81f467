/**
 * Raft alone: five nodes in one process, with a network, a flash, a clock and a state machine of their own. The leader
 * dies, and a sixth node joins and becomes a voter. Run it with `node five-nodes.mjs`.
 */
import * as balsa from "balsa/core";

const { configurationOf, DONE, leaderOf, PROFILE_M, ROLE_LEARNER, ROLE_VOTER } = balsa;
const PORT = 7000;
/** The running nodes by their ids, which are also their addresses. */
const nodes = new Map();
let nowMs = 0;

/** The replicated state is one byte, which each command replaces. So a repeated command does no harm. */
class Register {
	kind = 1;
	appliedIndex = 0;
	revision = 0;
	value = 0;
	isWritten = true;
	isRead = true;
	reply = new balsa.Reply();
	check = (_bytes, _offset, length) => (length === 1 ? DONE : balsa.BAD_REQUEST);
	apply(index, type, bytes, offset) {
		this.appliedIndex = index;
		if (type === balsa.ENTRY_COMMAND) [this.revision, this.value] = [index, bytes[offset]];
		this.reply.set(DONE, this.revision);
		return this.reply;
	}
	stateHash = () => this.value;
	clear = () => (this.revision = this.value = 0);
	// The state is so small that it fits into the header of a snapshot, which then needs no items.
	stateBytesMax = () => 0;
	beginWriting = (integers) => integers.set([this.revision, this.value]);
	writeItems = (_target, offset) => offset;
	beginReading(load, integers) {
		if (load) [this.revision, this.value] = integers;
		return true;
	}
	readItems = (_bytes, offset) => offset;
}

/** Formats a flash in memory, and starts a node on it. A real node is formatted only once. */
function start(id, configuration) {
	const bytes = new Uint8Array(2 ** 20);
	const flash = {
		size: bytes.length,
		sectorSize: 4096,
		stallMsMax: 0,
		read: (offset, target, at, length) => target.set(bytes.subarray(offset, offset + length), at),
		program: (offset, source, at, length) => bytes.set(source.subarray(at, at + length), offset),
		erase: (offset) => bytes.fill(0xff, offset, offset + 4096),
	};
	const identity = { clusterHigh: 0x8f0c9a3b, clusterLow: 0x5d17e642, id, incarnation: 1 };
	balsa.formatNode(flash, PROFILE_M, identity, configuration ?? balsa.joiningConfiguration(identity));
	const inbox = [];
	const network = {
		sourceAddress: 0,
		sourcePort: PORT,
		send: (to, _port, buffer, length) => nodes.get(to)?.inbox.push({ from: id, datagram: buffer.slice(0, length) }),
		receive(buffer) {
			const { from, datagram = [] } = inbox.shift() ?? {};
			network.sourceAddress = from;
			buffer.set(datagram);
			return datagram.length;
		},
	};
	const clock = { milliseconds: () => nowMs };
	const entropy = { random32: () => crypto.getRandomValues(new Uint32Array(1))[0] };
	const ports = { network, flash, clock, entropy, trace: { event() {} }, gauges: { gauge: () => 0 } };
	const machine = new Register();
	nodes.set(id, { inbox, machine, replica: new balsa.Replica(ports, PROFILE_M, machine) });
}

/** Runs all nodes until `find` has a result. A real node sleeps until a datagram comes, or for the time that `turn` returns. */
function runUntil(find) {
	for (const endMs = nowMs + 60_000; nowMs < endMs; nowMs += 10) {
		for (const { replica } of nodes.values()) replica.turn();
		const found = find();
		if (found) return found;
	}
	throw new Error("the cluster makes no progress");
}

const leaderId = () => runUntil(() => [...nodes.keys()].find((id) => leaderOf(nodes.get(id).replica) === id));

/** Repeats a call at the leader until it is done. A new leader refuses at first, and so does one whose learner lags. */
function atLeader(begin) {
	runUntil(() => {
		const { replica } = nodes.get(leaderId());
		const reasons = new Map();
		replica.application = { answered: (call, reason) => reasons.set(call, reason) };
		const call = begin(replica, configurationOf(replica));
		return call > 0 && runUntil(() => reasons.has(call)) && reasons.get(call) === DONE;
	});
}

const first = new balsa.Configuration(5);
for (let id = 1; id <= 5; id++) first.add(id, 1, ROLE_VOTER, id, PORT);
for (let id = 1; id <= 5; id++) start(id, first);
atLeader((leader) => leader.propose(Uint8Array.of(42), 0, 1));
const dead = leaderId();
console.log(`node ${dead} leads, has committed 42, and dies`);
nodes.delete(dead);
console.log(`node ${leaderId()} leads now`);

start(6);
for (const role of [ROLE_LEARNER, ROLE_VOTER])
	atLeader((leader, next) => {
		if (next.slotOf(6) === balsa.NOBODY) next.add(6, 1, role, 6, PORT);
		else next.roles[next.slotOf(6)] = role;
		return leader.changeConfiguration(next, next.index);
	});
const { machine, replica } = nodes.get(6);
runUntil(() => configurationOf(replica).voters() === 6);
console.log(`node 6 is one of ${configurationOf(replica).voters()} voters, and has the value ${machine.value}`);
