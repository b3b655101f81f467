export function deepSleep(milliseconds) @ "xs_balsa_deepSleep";
