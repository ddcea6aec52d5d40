export { diagnose } from "./probes.js";
