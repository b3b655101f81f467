/* Types and documentation are in drivers.d.ts, the C functions in drivers.c, settings.c and timer.c. */
export function settingRead(key) @ "device_settingRead";
export function settingWrite(key, text) @ "device_settingWrite";
export function timerSet(callback, delayMs, repeatMs) @ "device_timerSet";
export function timerSchedule(timer, delayMs, repeatMs) @ "device_timerSchedule";
export function fireTimers() @ "device_fireTimers";
export function timersIdleMs() @ "device_timersIdleMs";
export function hasDatagrams() @ "device_hasDatagrams";
export function sleepAndRestart(milliseconds) @ "device_sleepAndRestart";
export function sleepNoteRead(note) @ "device_sleepNoteRead";
export function sleepNoteWrite(note) @ "device_sleepNoteWrite";
