/** The global `device` and the module `embedded:provider/builtin`, with the default pins of the chip's plain target. */
import Analog from "./analog.ts";
import chip from "./chip.ts";
import Digital from "./digital.ts";
import I2C from "./i2c.ts";
import PulseCount from "./pulsecount.ts";
import PWM from "./pwm.ts";
import Serial from "./serial.ts";
import SMBus from "./smbus.ts";

export default {
	io: { Analog, Digital, I2C, PWM, Serial, SMBus, ...(chip.providesPulseCount && { PulseCount }) },
	Analog: { default: { io: Analog, ...chip.defaults.analog } },
	I2C: { default: { io: I2C, ...chip.defaults.i2c } },
	Serial: { default: { io: Serial, ...chip.defaults.serial } },
	pin: chip.defaults.pin,
};
