export { findWorkers } from "./workers.js";
export { type Restartable, restartInTurn } from "./in-turn.js";
