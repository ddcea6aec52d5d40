export { type RecoverEvent, type Recovered, type RecoveryPlan, recoverMachine } from "./recover.js";
