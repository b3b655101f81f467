export function deepSleep(milliseconds) @ "xs_balsa_deepSleep";
export function sleepNoteRead(note) @ "xs_balsa_sleepNoteRead";
export function sleepNoteWrite(note) @ "xs_balsa_sleepNoteWrite";
