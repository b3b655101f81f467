/** Holds the outputs of jobs to the pins of the chip that the project names. */
import { checkedPin, MODES } from "./gpio.ts";
import wiring from "./wiring";

wiring.checkJobPinsWith((pin) => checkedPin(pin, MODES.Output));
