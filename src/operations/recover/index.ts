export { type RecoverEvent, type RecoveryPlan, type RecoveryResult, recoverMachine } from "./recover.ts";
