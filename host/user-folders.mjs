/** The folders of the user. This file is JavaScript, because the command needs it before it loads its bundle. */
import { homedir } from "node:os";
import { isAbsolute, join } from "node:path";

/** @returns {string} */
export function home() {
	try {
		return homedir();
	} catch {
		// A container's user may have no home, and most commands need none.
		return "/nonexistent";
	}
}

/**
 * @param {string} variable of the XDG Base Directory Specification, which ignores a relative path
 * @param {string} usual
 * @param {string} onMac
 */
function userFolder(variable, usual, onMac) {
	const chosen = process.env[variable] ?? "";
	return join(isAbsolute(chosen) ? chosen : join(home(), process.platform === "darwin" ? onMac : usual), "balsa");
}

export const USER_CACHE = userFolder("XDG_CACHE_HOME", ".cache", "Library/Caches");
export const USER_DATA = userFolder("XDG_DATA_HOME", ".local/share", "Library/Application Support");
