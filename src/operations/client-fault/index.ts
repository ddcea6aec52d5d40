export { actAtHit, findVictim, killVictim, type Victim } from "./hit.js";
