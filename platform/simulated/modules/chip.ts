/** The chip on which the program runs. host/build/board-modules.ts puts the one that the project names in its place. */
export { ANY_CHIP as default } from "../chips.ts";
