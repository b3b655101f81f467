/** The SDK's module `timer`, as far as the firmware uses it. */
import { timerSchedule, timerSet } from "./drivers";

export default { set: timerSet, schedule: timerSchedule };
