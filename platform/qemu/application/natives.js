/* Types and documentation are in natives.d.ts, the C functions in natives.c. */
export function runJobs(onUnhandled) @ "application_runJobs";
export function seedRandom() @ "application_seedRandom";
export function inputLevel(pin) @ "application_inputLevel";
export function inputMillivolts(pin) @ "application_inputMillivolts";
export function hostSeconds() @ "application_hostSeconds";
