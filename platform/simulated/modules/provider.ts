/** The global `device` and the module `embedded:provider/builtin`, with the default pins of the chip's plain target. */
import Analog from "./analog.ts";
import chip from "./chip.ts";
import Digital from "./digital.ts";
import I2C from "./i2c.ts";
import PulseCount from "./pulsecount.ts";
import PWM from "./pwm.ts";
import Serial from "./serial.ts";
import SMBus from "./smbus.ts";
import wiring from "./wiring";

const system = {
	restart(): never {
		wiring.platform.restart?.();
		throw new Error("the program has called device.system.restart, and this is no board. Start it again");
	},

	/** On an ESP32 it only blocks. */
	sleep(delayMs: number): void {
		wiring.platform.timers.delay(delayMs);
	},
};

const analog = { default: { io: Analog, ...chip.defaults.analog } };
const i2c = { default: { io: I2C, ...chip.defaults.i2c } };
const serial = { default: { io: Serial, ...chip.defaults.serial } };

export default {
	io: { Analog, Digital, I2C, PulseCount, PWM, Serial, SMBus },
	analog,
	i2c,
	serial,
	// The SDK has marked these three names for removal.
	Analog: analog,
	I2C: i2c,
	Serial: serial,
	pin: chip.defaults.pin,
	system,
};
