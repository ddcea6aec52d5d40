import { bootstrapSignerRow } from "./bootstrapsigner/reconcile.js";
import { type ControllersOptions, type RunningControllers, runControllers } from "./framework/manager.js";
import { CONTROLLERS } from "./table.js";

export { type ControllersOptions, type RunningControllers, runControllers } from "./framework/manager.js";
export type { CertificateSigner, ControllerDefinition } from "./framework/types.js";
export { STANDALONE_CONTROLLERS } from "./standalone/table.js";

/** Stands for election and runs all controllers while it leads. */
export const startControllers = (options: ControllersOptions): RunningControllers =>
  runControllers(options.controllers?.signContent === undefined ? CONTROLLERS : [...CONTROLLERS, bootstrapSignerRow], options);
export type { MasterNames } from "./framework/types.js";
