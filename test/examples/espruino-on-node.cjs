/** What the client uses of Espruino, for Node.js: `node --require THIS PROGRAM`. */
const dgram = require("node:dgram");

globalThis.E = {
	// As on Espruino for Linux, each start gets the same numbers.
	hwRand: () => 2002641757,
	toString: (bytes) => Buffer.from(bytes).toString("latin1"),
	toUint8Array: (text) => new Uint8Array(Buffer.from(text, "latin1")),
};

const { createSocket } = dgram;
dgram.createSocket = ({ type }) => {
	const socket = createSocket(type);
	return {
		on: (event, hear) => socket.on(event, (bytes) => hear(bytes.toString("latin1"))),
		send: (text, port, address) => socket.send(Buffer.from(text, "latin1"), port, address),
	};
};
