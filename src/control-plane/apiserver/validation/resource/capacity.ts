import {
  addQuantities,
  asMilli,
  asWhole,
  compareQuantities,
  type FieldError,
  forbiddenField,
  formatQuantity,
  invalid,
  type Json,
  type JsonObject,
  type Quantity,
  quantityOf,
  required,
  scaledValue,
  signOf,
} from "../../../../kube/meta/index.ts";
import { REQUEST_OPTIONS_MAX } from "../limits.ts";
import { quantity } from "../shared/quantities.ts";
import { child, field, has, list } from "../shared/read.ts";
import { type Errors, NON_NEGATIVE, NONE } from "../shared/rules.ts";
import { listErrors } from "./parts.ts";

export interface CapacityOptions {
  /** The device may be allocated to several claims. */
  readonly isShared: boolean;
  /** Without this, amounts are rounded up to whole numbers before they are compared with a step or with each other. */
  readonly allowsFractions: boolean;
}
/** These are the amounts that a request policy is checked against. */
interface Policy extends Pick<CapacityOptions, "allowsFractions"> {
  readonly capacity: Quantity;
  readonly defaultAmount: Quantity;
}
interface Range {
  readonly default: Quantity;
  readonly min: Quantity;
  readonly max: Quantity | undefined;
  readonly step: Quantity | undefined;
}

const INT64_MAX = 2n ** 63n - 1n;
const amountOf = (value: Json | undefined): Quantity => quantity(String(value ?? "0"));
const isMore = (a: Quantity, b: Quantity): boolean => compareQuantities(a, b) > 0;
const isMultipleOfPower = (amount: Quantity, exponent: number): boolean =>
  compareQuantities(amount, quantityOf(scaledValue(amount, exponent), exponent)) === 0;
const amountError = (path: string, amount: Quantity, detail: string): FieldError => invalid(path, formatQuantity(amount), detail);
/** The error is about `amount`, and its text ends with `limit`. */
const errorIf = (isWrong: boolean, path: string, amount: Quantity, detail: string, limit: Quantity): Errors =>
  isWrong ? [amountError(path, amount, `${detail}: ${formatQuantity(limit)}`)] : NONE;

/** Writes an amount without a suffix, with 0, 3, 6 or 9 decimals. */
function decimalText(amount: Quantity): string {
  const decimals = [0, 3, 6].find((count) => isMultipleOfPower(amount, -count)) ?? 9;
  const units = scaledValue(amount, -decimals);
  if (decimals === 0) return units.toString();
  const digits = (units < 0n ? -units : units).toString().padStart(decimals + 1, "0");
  return `${units < 0n ? "-" : ""}${digits.slice(0, -decimals)}.${digits.slice(-decimals)}`;
}

function validValuesErrors(values: readonly Quantity[], { capacity, defaultAmount, allowsFractions }: Policy, path: string): Errors {
  const hasDefault = values.length <= REQUEST_OPTIONS_MAX && values.some((value) => compareQuantities(value, defaultAmount) === 0);
  return [
    ...values.flatMap((value, i) =>
      isMore(values[i - 1] ?? value, value) ? [amountError(`${path}[${i}]`, value, "values must be sorted in ascending order")] : NONE,
    ),
    ...listErrors(values, {
      path,
      max: REQUEST_OPTIONS_MAX,
      rules: (value, at) => errorIf(isMore(value, capacity), at, value, "option is larger than capacity value", capacity),
      key: (value) => (allowsFractions ? decimalText(value) : asWhole(value).toString()),
    }),
    ...(hasDefault ? NONE : [amountError(path, defaultAmount, "default value is not valid according to the requestPolicy")]),
  ];
}

function boundErrors({ default: defaultAmount, min, max }: Range, capacity: Quantity, path: string): Errors {
  const errors = [
    ...errorIf(isMore(min, capacity), `${path}.min`, min, "min is larger than capacity value", capacity),
    ...errorIf(isMore(min, defaultAmount), `${path}.default`, defaultAmount, "default is less than min", min),
  ];
  if (max === undefined) return errors;
  return [
    ...errors,
    ...errorIf(isMore(min, max), `${path}.max`, min, "min is larger than max", max),
    ...errorIf(isMore(max, capacity), `${path}.max`, max, "max is larger than capacity value", capacity),
    ...errorIf(isMore(defaultAmount, max), `${path}.default`, defaultAmount, "default is more than max", max),
  ];
}

function checkEachAmount(range: Range, path: string, findFault: (amount: Quantity) => string | undefined): Errors {
  return (["default", "min", "max", "step"] as const).flatMap((name) => {
    const amount = range[name];
    const fault = amount && findFault(amount);
    return amount === undefined || fault === undefined ? NONE : [amountError(`${path}.${name}`, amount, fault)];
  });
}
const findMilliFault = (amount: Quantity): string | undefined =>
  isMultipleOfPower(amount, -3) && BigInt.asIntN(64, asMilli(amount)) === asMilli(amount)
    ? undefined
    : "value cannot be represented as a milli value";
function findInt64Fault(amount: Quantity): string | undefined {
  if (signOf(amount) < 0) return NON_NEGATIVE;
  return isMore(amount, quantityOf(INT64_MAX)) ? `must not be larger than ${INT64_MAX}` : undefined;
}

function stepErrors(
  range: Range,
  { capacity, isFractional }: { readonly capacity: Quantity; readonly isFractional: boolean },
  path: string,
): Errors {
  const { min, step } = range;
  if (step === undefined) return NONE;
  const stepPath = `${path}.step`;
  if (signOf(step) <= 0) return [amountError(stepPath, step, "must be greater than zero")];
  const next = addQuantities(min, step);
  const overshoot = errorIf(
    isMore(next, capacity),
    stepPath,
    step,
    `one step ${formatQuantity(next)} is larger than capacity value`,
    capacity,
  );
  const overflows = isFractional ? NONE : checkEachAmount(range, path, findInt64Fault);
  if (overflows.length > 0) return [...overshoot, ...overflows];
  const toUnits = isFractional ? asMilli : asWhole;
  const detail = `value is not a multiple of a given step (${formatQuantity(step)}) from (${formatQuantity(min)})`;
  const offStep = [range.default, range.max].flatMap((amount) =>
    amount === undefined || (toUnits(amount) - toUnits(min)) % toUnits(step) === 0n ? NONE : [amountError(stepPath, amount, detail)],
  );
  return [...overshoot, ...offStep];
}

function validRangeErrors(validRange: JsonObject, { capacity, defaultAmount, allowsFractions }: Policy, path: string): Errors {
  const [min, max, step] = ["min", "max", "step"].map((name) => (has(validRange, name) ? amountOf(field(validRange, name)) : undefined));
  if (min === undefined) return [required(`${path}.min`, "required when validRange is defined")];
  const range = { default: defaultAmount, min, max, step };
  const isFractional = allowsFractions && Object.values(range).some((amount) => amount !== undefined && !isMultipleOfPower(amount, 0));
  const tooFine = isFractional ? checkEachAmount(range, path, findMilliFault) : NONE;
  return [...boundErrors(range, capacity, path), ...(tooFine.length > 0 ? tooFine : stepErrors(range, { capacity, isFractional }, path))];
}

/** Checks which shares of a device's capacity may be requested. */
export function capacityErrors(capacity: JsonObject, capacityPath: string, { isShared, allowsFractions }: CapacityOptions): Errors {
  const [requestPolicy, path] = [child(capacity, "requestPolicy"), `${capacityPath}.requestPolicy`];
  if (requestPolicy === undefined) return NONE;
  if (!isShared) return [forbiddenField(path, "allowMultipleAllocations must be true")];
  const [values, range] = [list(requestPolicy, "validValues"), child(requestPolicy, "validRange")];
  if (values.length > 0 && range !== undefined) {
    return [forbiddenField(path, 'exactly one policy can be specified, cannot specify "validValues" and "validRange" at the same time')];
  }
  if (values.length === 0 && range === undefined) return NONE;
  const name = range === undefined ? "validValues" : "validRange";
  if (!has(requestPolicy, "default")) return [required(`${path}.default`, `required when ${name} is defined`)];
  const policy = {
    capacity: amountOf(field(capacity, "value")),
    defaultAmount: amountOf(field(requestPolicy, "default")),
    allowsFractions,
  };
  return range === undefined
    ? validValuesErrors(values.map(amountOf), policy, `${path}.${name}`)
    : validRangeErrors(range, policy, `${path}.${name}`);
}
