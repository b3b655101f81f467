/** The global `device` and the module `embedded:provider/builtin`, with the default pins of the target esp32/esp32c6. */
import Analog from "./analog";
import Digital from "./digital";
import I2C from "./i2c";
import PWM from "./pwm";
import Serial from "./serial";
import SMBus from "./smbus";

export default {
	io: { Analog, Digital, I2C, PWM, Serial, SMBus },
	Analog: { default: { io: Analog, pin: 0 } },
	I2C: { default: { io: I2C, data: 6, clock: 7 } },
	Serial: { default: { io: Serial, port: 0, receive: 17, transmit: 16 } },
	pin: { button: 9 },
};
