/** The command line of a program that people start as `npm run NAME -- …`, or as `npm run check -- NAME …`. */
import { Command } from "commander";

/** @returns the command without options; as in `balsa`, a mistake on the command line ends the process with 2 */
export function npmCommand(name: string, description: string): Command {
	const words = name === "start" || name === "test" ? `npm ${name}` : `npm run ${name}`;
	return new Command(name.startsWith("check -- ") ? words : `${words} --`)
		.description(description)
		.exitOverride((error) => process.exit(error.exitCode === 0 ? 0 : 2));
}
