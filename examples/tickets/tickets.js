// The state machine: it hands out numbered tickets, and calls them in order. Boards, tests and Node.js share this file.
import { BAD_REQUEST, CONFLICT, defineMachine, NO_SPACE } from "balsa/machine";

// A command is one of these bytes. Add new commands as you need them, and never change what an old one does.
export const DRAW = 1;
export const CALL = 2;
// The state has two numbers at these offsets: the last ticket that was drawn, and the last that was called.
export const DRAWN = 0;
export const CALLED = 4;
const WAITING_MAX = 100;

export const tickets = defineMachine({
	kind: 1,
	// The size cannot change later, so it has room to spare.
	stateBytes: 64,
	commandBytes: 4,
	answerBytes: 8,
	// Answers with the ticket that was drawn or called.
	apply(state, command, answer) {
		const operation = command.getUint8(0);
		const waiting = state.getUint32(DRAWN) - state.getUint32(CALLED);
		if (operation !== DRAW && operation !== CALL) return BAD_REQUEST;
		if (operation === DRAW && waiting === WAITING_MAX) return NO_SPACE;
		if (operation === CALL && waiting === 0) return CONFLICT;
		const offset = operation === DRAW ? DRAWN : CALLED;
		state.setUint32(offset, state.getUint32(offset) + 1);
		answer.setUint32(0, state.getUint32(offset));
	},
	// Answers with both numbers.
	query(state, _question, answer) {
		answer.setUint32(DRAWN, state.getUint32(DRAWN));
		answer.setUint32(CALLED, state.getUint32(CALLED));
	},
});
