// The state machine: it hands out numbered tickets, and calls them in order. Boards, tests and Node.js share this file.
import { CONFLICT, defineMachine, NO_SPACE } from "balsa/machine";

// A command begins with one of these bytes. Add new commands as you need them, and never change what an old one does.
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
	// Each command answers with its ticket. A member refuses any other command, and stops if its log has one.
	apply: {
		[DRAW](state, _command, answer) {
			const ticket = state.getUint32(DRAWN) + 1;
			if (ticket > state.getUint32(CALLED) + WAITING_MAX) return NO_SPACE;
			state.setUint32(DRAWN, ticket);
			answer.setUint32(0, ticket);
		},
		[CALL](state, _command, answer) {
			const ticket = state.getUint32(CALLED) + 1;
			if (ticket > state.getUint32(DRAWN)) return CONFLICT;
			state.setUint32(CALLED, ticket);
			answer.setUint32(0, ticket);
		},
	},
	// Answers with both numbers.
	query(state, _question, answer) {
		answer.setUint32(DRAWN, state.getUint32(DRAWN));
		answer.setUint32(CALLED, state.getUint32(CALLED));
	},
});
