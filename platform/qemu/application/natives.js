/* Types and documentation are in natives.d.ts, the C functions in natives.c. */
export function runJobs(onUnhandled) @ "application_runJobs";
export function inputLevel(pin) @ "application_inputLevel";
