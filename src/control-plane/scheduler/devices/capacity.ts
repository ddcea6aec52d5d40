import type { CapacityRequestPolicy, CapacityRequestPolicyRange, Device, DeviceCapacity } from "../../../kube/api/index.ts";
import {
  type Amounts,
  addQuantities,
  asMilli,
  asWhole,
  compareQuantities,
  formatQuantity,
  parseQuantity,
  type Quantity,
  quantityOf,
  signOf,
  ZERO_QUANTITY,
} from "../../../kube/meta/index.ts";

/** Amounts that a request names, by capacity. */
type Requests = Readonly<Record<string, string>>;
const NOTHING: Amounts = new Map();

const INT64_MAX = 2n ** 63n - 1n;
const NOT_REPRESENTABLE = "capacity request cannot be represented in the device's range arithmetic";

/**
 * Returns what a request takes from each capacity of a device, or undefined if the device has too little or does not give such amounts.
 * A string says why the request is invalid, which ends the search.
 */
export function consumedFrom({ capacity = {} }: Device, requests: Requests = {}): Amounts | string | undefined {
  if (Object.keys(requests).some((name) => capacity[name] === undefined)) return undefined;
  const consumed = new Map<string, Quantity>();
  let fits = true;
  for (const [name, offer] of Object.entries(capacity)) {
    const amount = roundedUp(requests[name], offer);
    if (typeof amount === "string") return `capacity "${name}": ${NOT_REPRESENTABLE}: ${amount}`;
    if (signOf(amount) < 0) return `capacity "${name}": capacity value is negative`;
    fits &&= isAllowed(amount, offer.requestPolicy) && compareQuantities(amount, parseQuantity(offer.value)) <= 0;
    consumed.set(name, amount);
  }
  if (!fits) return undefined;
  return consumed.size === 0 ? NOTHING : consumed;
}
/** Whether a device has that much besides what others `took`. */
export const hasRoom = ({ capacity = {} }: Device, consumed: Amounts, took: Amounts): boolean =>
  [...consumed].every(([name, amount]) => {
    const sum = addQuantities(amount, took.get(name) ?? ZERO_QUANTITY);
    return compareQuantities(sum, parseQuantity(capacity[name]?.value ?? "0")) <= 0;
  });

/** A policy gives at least its smallest amount, and only some above that. Without a request it gives its default, or everything. */
function roundedUp(requested: string | undefined, { value, requestPolicy: policy }: DeviceCapacity): Quantity | string {
  if (requested === undefined) return parseQuantity(policy?.default ?? value);
  const amount = parseQuantity(requested);
  if (policy?.validRange !== undefined) return roundUpToStep(amount, policy.validRange);
  const next = policy?.validValues?.map(parseQuantity).find((valid) => compareQuantities(amount, valid) <= 0);
  return next ?? amount;
}
const fitsInMilli = (amount: Quantity): boolean =>
  asMilli(amount) <= INT64_MAX && compareQuantities(amount, quantityOf(asMilli(amount), -3, amount.format)) === 0;

/** Steps are counted in thousandths if the whole range can be, and otherwise in whole units. A string says why the result does not fit. */
function roundUpToStep(amount: Quantity, { min, max, step }: CapacityRequestPolicyRange): Quantity | string {
  const minimum = parseQuantity(min);
  if (compareQuantities(amount, minimum) < 0) return minimum;
  if (step === undefined) return amount;
  const stepSize = parseQuantity(step);
  const isMilli = [minimum, stepSize, parseQuantity(max ?? min)].every(fitsInMilli);
  const request = `request ${formatQuantity(amount)}`;
  if (isMilli && !fitsInMilli(amount)) return `${request} is not a representable milli value`;
  if (compareQuantities(amount, quantityOf(INT64_MAX, 0, amount.format)) > 0) return `${request} exceeds MaxInt64`;
  const count = isMilli ? asMilli : asWhole;
  const [from, unit] = [count(minimum), count(stepSize)];
  // A slice that was stored before steps were validated may have a step that is not positive.
  if (unit <= 0n) return amount;
  const rounded = from + ((count(amount) - from + unit - 1n) / unit) * unit;
  if (rounded > INT64_MAX) return `rounding ${request} up to the next step passes ${isMilli ? "the milli-value range" : "MaxInt64"}`;
  return quantityOf(rounded, isMilli ? -3 : 0, stepSize.format);
}
/** The amount is rounded up already, so it lies on a step. */
function isAllowed(amount: Quantity, policy: CapacityRequestPolicy | undefined): boolean {
  if (policy === undefined) return true;
  const is = (text: string): boolean => compareQuantities(amount, parseQuantity(text)) === 0;
  if (policy.default && is(policy.default)) return true;
  if (policy.validRange === undefined) return (policy.validValues ?? []).length === 0 || (policy.validValues ?? []).some(is);
  const { max } = policy.validRange;
  return max === undefined || compareQuantities(amount, parseQuantity(max)) <= 0;
}
