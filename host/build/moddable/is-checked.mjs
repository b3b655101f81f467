/**
 * Prints 1 if C may read the private structures of an SDK's engine, and otherwise 0. manifest-library.json gives that to each
 * compilation as BALSA_SDK_CHECKED, so it holds for a plain mcconfig too. That option has tabs, because mcconfig escapes spaces.
 */
import { isChecked } from "./fingerprint.mjs";

process.stdout.write(isChecked(process.argv[2]) ? "1" : "0");
