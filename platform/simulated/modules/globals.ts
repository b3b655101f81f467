/** The bundler gives these to a program that uses their names. */
export { default as Date } from "./date";
export { default as device } from "./provider";
export { default as System } from "./system";
export { fromArrayBuffer as $fromArrayBuffer, fromString as $fromString } from "./text";
