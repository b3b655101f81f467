/** The bundler gives these to a program that uses their names. */
export { default as Date } from "./date.ts";
export { default as device } from "./provider.ts";
export { fromArrayBuffer as $fromArrayBuffer, fromString as $fromString } from "./text.ts";
