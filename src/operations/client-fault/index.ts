export { findTargetProcess, killTargetProcess, runOnFaultHit, type TargetProcess } from "./hit.ts";
