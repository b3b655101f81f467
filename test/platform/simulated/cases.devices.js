// The instruments with which cases.js looks at its own board from outside.
export default function connect(board) {
	let register = 0;
	board.attachI2C(0x10, {
		write([pin, level]) {
			register = pin;
			if (level !== undefined) board.setPin(pin, level);
		},
		read: () => [Math.round(100 * board.duty(register))],
	});
	board.attachI2C(0x11, { read: () => [1, 2] });
	board.attachSerial(1, { write: (bytes) => board.sendSerial(1, bytes) });
	board.setAnalog(0, 1);
	board.setAnalog(1, 3);
}
