/* The module "main", which the firmware imports as on a chip. firmware/emulated/program.ts sets the global. */

// A stack trace of the program then ends here, and not in the boot.
await null;
const { result } = await globalThis.balsaProgram();

export default () => result;
