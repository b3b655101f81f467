/** A serial port at 115,200 baud, on Linux and macOS. No call waits for the device. */
import { execFileSync } from "node:child_process";
import { closeSync, constants, openSync, readSync, writeSync } from "node:fs";
import { isatty } from "node:tty";

/** Raw bytes. Without `-hupcl`, closing the port moves the line that resets most boards. */
const MODES = "115200 raw -echo -iexten cs8 -parenb -cstopb -crtscts clocal -hupcl".split(" ");
const STTY_MS_MAX = 10_000;

/** @returns 0 if the call would have to wait */
function atOnce(call: () => number): number {
	try {
		return call();
	} catch (error) {
		if ((error as NodeJS.ErrnoException).code === "EAGAIN") return 0;
		throw error;
	}
}

/** Its calls throw the system's error, for example when the device is unplugged. */
export class SerialPort {
	private readonly file: number;
	private readonly buffer = Buffer.alloc(4096);

	constructor(path: string) {
		this.file = openSync(path, constants.O_RDWR | constants.O_NOCTTY | constants.O_NONBLOCK);
		try {
			if (!isatty(this.file)) throw new Error("it is not a serial port");
			const device = [process.platform === "darwin" ? "-f" : "-F", path];
			execFileSync("stty", [...device, ...MODES], { stdio: "pipe", timeout: STTY_MS_MAX });
		} catch (error) {
			this.close();
			throw error;
		}
	}

	/** @returns bytes that have come, perhaps none */
	read(): Buffer {
		return Buffer.from(
			this.buffer.subarray(
				0,
				atOnce(() => readSync(this.file, this.buffer)),
			),
		);
	}

	/** Bytes for which the driver has no room are lost. */
	write(bytes: Uint8Array): void {
		atOnce(() => writeSync(this.file, bytes));
	}

	close(): void {
		closeSync(this.file);
	}
}
