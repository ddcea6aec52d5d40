import type { CapacityRequestPolicy, Device, DeviceCapacity } from "../../../kube/api/index.ts";
import {
  type Amounts,
  addQuantities,
  asWhole,
  compareQuantities,
  parseQuantity,
  type Quantity,
  quantityOf,
  ZERO_QUANTITY,
} from "../../../kube/meta/index.ts";

/** Amounts that a request names, by capacity. */
type Requests = Readonly<Record<string, string>>;
const NOTHING: Amounts = new Map();

/** What a request takes from each capacity of a device; undefined: the device has not so much, or does not give such amounts. */
export function consumedFrom({ capacity = {} }: Device, requests: Requests = {}): Amounts | undefined {
  if (Object.keys(requests).some((name) => capacity[name] === undefined)) return undefined;
  const consumed = new Map<string, Quantity>();
  for (const [name, offer] of Object.entries(capacity)) {
    const amount = roundedUp(requests[name], offer);
    if (!isAllowed(amount, offer.requestPolicy) || compareQuantities(amount, parseQuantity(offer.value)) > 0) return undefined;
    consumed.set(name, amount);
  }
  return consumed.size === 0 ? NOTHING : consumed;
}
/** Whether a device has that much besides what others `took`. */
export const hasRoom = ({ capacity = {} }: Device, consumed: Amounts, took: Amounts): boolean =>
  [...consumed].every(([name, amount]) => {
    const sum = addQuantities(amount, took.get(name) ?? ZERO_QUANTITY);
    return compareQuantities(sum, parseQuantity(capacity[name]?.value ?? "0")) <= 0;
  });

/** A policy gives at least its smallest amount, and only some above that. Without a request it gives its default, or everything. */
function roundedUp(requested: string | undefined, { value, requestPolicy: policy }: DeviceCapacity): Quantity {
  if (requested === undefined) return parseQuantity(policy?.default ?? value);
  const amount = parseQuantity(requested);
  if (policy?.validRange !== undefined) {
    const { min, step } = policy.validRange;
    const least = parseQuantity(min);
    if (compareQuantities(amount, least) < 0) return least;
    if (step === undefined) return amount;
    const [from, unit] = [asWhole(least), asWhole(parseQuantity(step))];
    const steps = (asWhole(amount) - from + unit - 1n) / unit;
    return quantityOf(from + steps * unit, 0, "BinarySI");
  }
  const next = policy?.validValues?.map(parseQuantity).find((valid) => compareQuantities(amount, valid) <= 0);
  return next ?? amount;
}
function isAllowed(amount: Quantity, policy: CapacityRequestPolicy | undefined): boolean {
  if (policy === undefined) return true;
  const is = (text: string): boolean => compareQuantities(amount, parseQuantity(text)) === 0;
  if (policy.default && is(policy.default)) return true;
  if (policy.validRange === undefined) return (policy.validValues ?? []).length === 0 || (policy.validValues ?? []).some(is);
  const { min, max, step } = policy.validRange;
  if (max !== undefined && compareQuantities(amount, parseQuantity(max)) > 0) return false;
  return step === undefined || (asWhole(amount) - asWhole(parseQuantity(min))) % asWhole(parseQuantity(step)) === 0n;
}
