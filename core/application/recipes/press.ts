/** The values of a button's key (button.ts). */

/** The value that means a press. It is what Home Assistant sends for a button by default. */
export const PRESS = "PRESS";
export const TAKEN = "TAKEN";
