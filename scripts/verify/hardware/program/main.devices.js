export { connect as default } from "./pin-level.js";
