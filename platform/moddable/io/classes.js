/**
 * Gives `device.io` the same classes on every target. Some targets leave out one that their chip has, as esp32c3 does PWM.
 * The SDK's module `system` freezes `device`, so manifest-io.json includes this folder before the SDK's manifest.
 */
import Analog from "embedded:io/analog";
import Digital from "embedded:io/digital";
import I2C from "embedded:io/i2c";
import PWM from "embedded:io/pwm";
import Serial from "embedded:io/serial";
import SMBus from "embedded:io/smbus";
import device from "embedded:provider/builtin";

// Later releases of the SDK add classes to this object before they freeze it.
const io = { Analog, Digital, I2C, PWM, Serial, SMBus, ...device.io };
// If the target or the program has included the SDK's manifest earlier, only the global can still be replaced.
if (!Reflect.set(device, "io", io)) globalThis.device = Object.freeze(Object.create(device, { io: { value: Object.freeze(io) } }));
