export { type Expression, ExpressionCompiler, type Scope } from "./compile.ts";
export { declaredKind, declaredSchema } from "./declared.ts";
export { type DeviceFacts, type DeviceSelector, deviceSelector, qualified, selectorProblem } from "./device.ts";
export { type CheckedKind, type CheckedPolicy, typeWarnings } from "./type-check.ts";
export { RETURNS } from "./variables.ts";
