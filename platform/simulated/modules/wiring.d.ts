/** The board on which the program runs. host/build/board-modules.ts makes this module of what the platform provides. */
import type { Wiring } from "../wiring.ts";

declare const wiring: Wiring;
export default wiring;
