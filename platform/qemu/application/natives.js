/* Types and documentation are in natives.d.ts, the C functions in natives.c and outputs.c. */
export function runJobs(onUnhandled) @ "application_runJobs";
export function lookForRejections() @ "application_lookForRejections";
export function collectGarbage() @ "application_collectGarbage";
export function seedRandom() @ "application_seedRandom";
export function inputLevel(pin) @ "application_inputLevel";
export function inputMillivolts(pin) @ "application_inputMillivolts";
export function hostSeconds() @ "application_hostSeconds";
export function postAnswer() @ "application_postAnswer";
export function outputOpen(pin, offLevel) @ "application_outputOpen";
export function outputDrive(pin, untilMs) @ "application_outputDrive";
export function outputsRestartAt(atMs) @ "application_outputsRestartAt";
export function outputLevel(pin) @ "application_outputLevel";
