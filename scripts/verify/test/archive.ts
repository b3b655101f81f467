/**
 * Runs `npm test` as it runs in a downloaded archive: in a copy of the project without .git, and not as root. As on macOS,
 * it lacks the programs that only Linux has, and its temporary folder has a long path with a symbolic link.
 */
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { cpSync, existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { homedir, tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { BUILD, ROOT } from "../../../host/paths.ts";
import { onEnding } from "../../../host/system/ending.ts";
import { pathWithoutLinux } from "./other-system.ts";
import { projectFiles } from "./project-files.ts";

const NOBODY = 65534;
const TMPDIR_LENGTH_ON_MACOS = 48;
/** The copy begins with these, so that it downloads and compiles nothing a second time. */
const MADE = ["node_modules", "build/vendor", "build/objects"].filter((path) => existsSync(join(ROOT, path)));
/** These variables lead to this checkout, or to the folders of its user. */
const OF_THIS_USER = /^(npm_|XDG_|INIT_CWD$|MODDABLE$)/;

/** Another step may be compiling an object, whose temporary file vanishes during the copy. */
const isWhole = (path: string): boolean => !path.endsWith(".tmp");

const home = mkdtempSync(join(tmpdir(), "ba-"));
process.on("exit", () => rmSync(home, { recursive: true, force: true, maxRetries: 5 }));
const cwd = join(home, "balsa");
for (const path of [...projectFiles(), ...MADE])
	cpSync(join(ROOT, path), join(cwd, path), { recursive: true, verbatimSymlinks: true, filter: isWhole });
const TMPDIR = join(home, "t").padEnd(TMPDIR_LENGTH_ON_MACOS, "t");
mkdirSync(join(home, "private"));
symlinkSync("private", TMPDIR);

const user = process.getuid?.() === 0 ? { uid: NOBODY, gid: NOBODY } : undefined;
if (user) {
	console.log("The tests run as the user nobody, so Node.js and the compilers must not be in root's home folder.");
	execFileSync("chown", ["-R", `${NOBODY}:${NOBODY}`, home]);
}
// A link into root's home folder would hide a program of the same name that the other user can run.
const places = (process.env["PATH"] ?? "")
	.split(delimiter)
	.filter((place) => !user || !place.startsWith(`${homedir()}/`));
const PATH = pathWithoutLinux(join(home, "path"), undefined, places.join(delimiter));
const inherited = Object.entries(process.env).filter(([name]) => !OF_THIS_USER.test(name));
const env = { ...Object.fromEntries(inherited), HOME: home, PATH, TMPDIR, npm_config_update_notifier: "false" };
const child = spawn("npm", ["test"], { cwd, env, stdio: "inherit", ...user });
onEnding(() => child.kill());
const [code] = await once(child, "exit");
process.exitCode = code ?? 1;

const [logs, kept] = [join(cwd, "build/steps"), join(BUILD, "steps/quick")];
if (existsSync(logs)) {
	cpSync(logs, kept, { recursive: true });
	console.log(`The copy is deleted. The output of its steps is now in ${kept}`);
}
