/**
 * The only way from `alarm` to the site's list of problems. A build for a chip replaces this module if the program never
 * names the option `site` (host/build/moddable/translated.ts), which keeps the list's code out of the image.
 */
import type { Runtime } from "../runtime/runtime.ts";
import { ProblemList } from "./list.ts";

/** @returns undefined in such an image, where each alarm is plain */
export function followList(runtime: Runtime): ProblemList | undefined {
	return ProblemList.follow(runtime);
}
