import type { CelType } from "./celtypes.ts";
import type { CostRange } from "./types.ts";
import type { CelValue, Result } from "./values.ts";

/** One row of the function table: what the checker, the cost estimator and the interpreter know about a function. */
export interface FunctionRow {
  readonly name: string;
  readonly overloads: readonly Overload[];
  /** Implements all overloads that have no implementation of their own, and distinguishes the argument types itself. */
  readonly run?: Implementation;
  /** Whether a value of this type can be the function's first argument; otherwise the error is "no such overload: name". */
  readonly operand?: (value: CelValue) => boolean;
  readonly cost?: FunctionCost;
}
export type Implementation = (...args: readonly CelValue[]) => Result;

export interface Overload {
  readonly id: string;
  /** The receiver first, if there is one. */
  readonly args: readonly CelType[];
  readonly result: CelType;
  readonly member: boolean;
  readonly run?: Implementation;
  /** The implementation checks the argument types itself. */
  readonly unguarded?: true;
}

/** undefined: the default of the language for the overload. */
export interface FunctionCost {
  /** Only for resolved overloads: a call that could have several costs gets the default. */
  readonly byOverload?: true;
  /** The cost depends on the result. Otherwise it depends on the arguments, and is charged before the call. */
  readonly fromResult?: true;
  readonly actual?: (overload: string, args: readonly CelValue[], result: Result) => number | undefined;
  readonly estimate?: (overload: string, target: CostNode | undefined, args: readonly CostNode[]) => CallEstimate | undefined;
}
export interface CallEstimate {
  readonly cost: CostRange;
  readonly size?: CostRange;
}
/** An argument as the estimator sees it. */
export interface CostNode {
  readonly type: CelType;
  readonly literal: CelValue | undefined;
  /** 0..2^64 where unknown. */
  readonly size: CostRange;
  /** The elements of a list. */
  readonly elements: () => CostNode | undefined;
}

export const global = (id: string, args: readonly CelType[], result: CelType, run?: Implementation): Overload =>
  run === undefined ? { id, args, result, member: false } : { id, args, result, member: false, run };
export const member = (id: string, args: readonly CelType[], result: CelType, run?: Implementation): Overload =>
  run === undefined ? { id, args, result, member: true } : { id, args, result, member: true, run };

/** Rows of one name become one row: libraries add overloads to each other's functions. */
export function functionTable(rows: readonly FunctionRow[]): ReadonlyMap<string, FunctionRow> {
  const table = new Map<string, FunctionRow>();
  for (const row of rows) {
    const known = table.get(row.name);
    table.set(row.name, known === undefined ? row : { ...known, ...row, overloads: [...known.overloads, ...row.overloads] });
  }
  return table;
}
