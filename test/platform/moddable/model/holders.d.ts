/** The natives of holders.c. */

export function remember(root: object): void;
export function forgetAll(): void;
/** As modSocket.c, modMonitor.c, _analog.c and _pwm.c of the SDK make their objects. */
export function withoutHooks(): object;
/** As modTimer.c, digitalbank.c, serial.c and _i2c.c do. Pass the result to `remember`. */
export function withHooks(callback?: () => void): object;
