/** `npm start`. */
import { npmCommand } from "../cli/npm-command";
import { launch } from "./launcher";
import { addStartOptions, type StartOptions } from "./start-options";

const command = npmCommand("start", "Boots five emulated boards as one cluster and shows what they do, until Ctrl-C.");
await launch("npm start", addStartOptions(command).parse().opts<StartOptions>());
