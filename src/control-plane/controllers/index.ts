import { bootstrapSignerRow } from "./bootstrapsigner/reconcile.ts";
import { type ControllersOptions, type RunningControllers, runControllers } from "./framework/manager.ts";
import { CONTROLLERS } from "./table.ts";

export { type ControllersOptions, type RunningControllers, runControllers } from "./framework/manager.ts";
export type { CertificateSigner, ControllerDefinition } from "./framework/types.ts";
export { STANDALONE_CONTROLLERS } from "./standalone/table.ts";

/** Stands for election and runs all controllers while it leads. */
export const startControllers = (options: ControllersOptions): RunningControllers =>
  runControllers(options.controllers?.signContent === undefined ? CONTROLLERS : [...CONTROLLERS, bootstrapSignerRow], options);
export type { MasterNames } from "./framework/types.ts";
