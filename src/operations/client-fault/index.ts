export { findVictim, killVictim, runOnFaultHit, type Victim } from "./hit.js";
