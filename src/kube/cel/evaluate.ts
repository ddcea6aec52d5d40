import { CALL_COST_MAX, ELEMENTS_MAX } from "./limits.ts";
import { CostExceeded, type Meter } from "./run/frame.ts";
import { RootScope } from "./run/scope.ts";
import type { Activation, Evaluated, Program } from "./types.ts";
import { isError, work } from "./values.ts";

/** Runs a program. `limit`: the highest cost of this evaluation. The caller subtracts the returned `cost` from its shared budget. */
export function evaluate(program: Program, activation: Activation, options: { readonly limit?: number } = {}): Evaluated {
  const meter: Meter = { cost: 0, limit: options.limit ?? CALL_COST_MAX };
  const before = work.left;
  work.left = Math.min(before, ELEMENTS_MAX);
  try {
    const value = program.run(new RootScope(activation, meter));
    if (isError(value)) return { kind: "error", message: value.message, cost: meter.cost, costExceeded: false };
    return { kind: "value", value, cost: meter.cost };
  } catch (thrown) {
    // A RangeError means that a text or value exceeded the engine's limits, so its cost was set too low: treat it like an exceeded limit.
    if (!(thrown instanceof CostExceeded) && !(thrown instanceof RangeError)) throw thrown;
    return { kind: "error", message: "operation cancelled: actual cost limit exceeded", cost: meter.cost, costExceeded: true };
  } finally {
    work.left = before;
  }
}
