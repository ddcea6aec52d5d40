export { startController } from "./controller.ts";
export type {
  ConditionInput,
  Controller,
  ControllerElection,
  ControllerOptions,
  ReconcileContext,
  ReconcileResult,
  Watched,
} from "./types.ts";
