/**
 * For `node --import`: Node.js keeps what it has compiled, in this process and in those that it starts. Removing the types
 * of a few hundred files again would take most of a start.
 */
import { enableCompileCache } from "node:module";
import { join } from "node:path";

process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, "../build/compile-cache");
enableCompileCache();
