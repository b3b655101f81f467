/** The examples that stay awake. Their own types need the SDK's globals. */
export { Counter } from "../../../examples/counter.ts";
export const chargers: () => void;
export const door: () => void;
export const greenhouse: () => void;
export const pump: () => void;
export const sump: () => void;
export const well: () => void;
