export { diagnose } from "./probes.ts";
