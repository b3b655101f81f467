import { CommandFailure } from "../terminal/exit.ts";

/** The cluster cannot be found now, but may appear later. A command ends with this failure, and a service waits. */
export class Absent extends CommandFailure {}
