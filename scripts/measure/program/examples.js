export { default as chargers } from "../../../examples/chargers/main.js";
export { Counter } from "../../../examples/counter.ts";
export { default as door } from "../../../examples/door/main.js";
export { default as greenhouse } from "../../../examples/greenhouse/main.ts";
export { default as pump } from "../../../examples/pump/main.js";
export { default as sump } from "../../../examples/sump/main.js";
export { default as well } from "../../../examples/well/main.js";
