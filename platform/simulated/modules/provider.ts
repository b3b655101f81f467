/** The global `device` and the module `embedded:provider/builtin`, with the default pins of the chip's plain target. */
import Analog from "./analog";
import chip from "./chip";
import Digital from "./digital";
import I2C from "./i2c";
import PulseCount from "./pulsecount";
import PWM from "./pwm";
import Serial from "./serial";
import SMBus from "./smbus";

export default {
	io: { Analog, Digital, I2C, PWM, Serial, SMBus, ...(chip.providesPulseCount && { PulseCount }) },
	Analog: { default: { io: Analog, ...chip.defaults.analog } },
	I2C: { default: { io: I2C, ...chip.defaults.i2c } },
	Serial: { default: { io: Serial, ...chip.defaults.serial } },
	pin: chip.defaults.pin,
};
