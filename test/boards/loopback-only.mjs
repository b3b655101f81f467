/** Imported before a program, this stops each datagram that would leave the computer, and reports it. */
import { Socket } from "node:dgram";

const { send } = Socket.prototype;

Socket.prototype.send = function (...words) {
	const address = words.findLast((word, at) => at > 0 && typeof word === "string") ?? "127.0.0.1";
	if (address === "127.0.0.1") send.apply(this, words);
	else console.error(`a datagram would leave the computer for ${address}`);
};
