/** The values of a button's key (button.ts). */

/** Home Assistant sends this by default. */
export const PRESS = "PRESS";
export const TAKEN = "TAKEN";
