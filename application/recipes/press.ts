/** The values of the store key through which a virtual button is pressed, as from Home Assistant (button.ts). */

/** The value that means a press. It is what Home Assistant sends for a button by default. */
export const PRESS = "PRESS";
export const TAKEN = "TAKEN";
