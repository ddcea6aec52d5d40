import { isObject, type Json } from "../../src/kube/meta/index.ts";
import type { Look } from "./facts.ts";

const TIME = /@(\d+)\+(\d+)s/g;
/** A second more or less is the accident of a busy machine. */
const APART_SECONDS_MAX = 1;
/** Of kinds that Kubernetes looks at only so often, or after a pause in which it gathers changes. */
const APART_SECONDS: readonly (readonly [RegExp, number])[] = [
  [/, Job\//, 3],
  [/, (Node|Pod)\//, 5],
  [/, Namespace\//, 10],
  [/, PersistentVolume(Claim)?\//, 15],
  [/, (StorageVersionMigration|CustomResourceDefinition)\//, 200],
];

/** Where two plays of a scenario differ, a line each; and what was allowed to differ and does not. */
export function compareLooks(
  original: readonly Look[] | undefined,
  ours: readonly Look[],
  allowed: Readonly<Record<string, string>>,
): readonly string[] {
  if (original === undefined) return ["not recorded"];
  const lines = original.flatMap((look, i) => compare(look as Json, (ours[i] ?? {}) as Json, `step ${i + 1}`));
  const places = Object.keys(allowed);
  const idle = places.filter((place) => !lines.some((line) => line.startsWith(place)));
  return [...lines.filter((line) => !places.some((place) => line.startsWith(place))), ...idle.map((place) => `${place}: differs no more`)];
}
function compare(original: Json | undefined, ours: Json | undefined, at: string): readonly string[] {
  if (isObject(original) && isObject(ours)) {
    const keys = new Set([...Object.keys(original), ...Object.keys(ours)]);
    return [...keys].flatMap((key) => compare(original[key], ours[key], `${at}, ${key}`));
  }
  if (Array.isArray(original) && Array.isArray(ours) && original.length === ours.length)
    return original.flatMap((item, i) => compare(item, ours[i], `${at}[${i}]`));
  const apart = APART_SECONDS.find(([kind]) => kind.test(at))?.[1] ?? APART_SECONDS_MAX;
  return isSame(original, ours, apart) ? [] : [`${at}\n    Kubernetes: ${show(original)}\n    Trimast:    ${show(ours)}`];
}
function isSame(a: Json | undefined, b: Json | undefined, apartSeconds: number): boolean {
  const [one, other] = [JSON.stringify(a) ?? "", JSON.stringify(b) ?? ""];
  if (one === other) return true;
  const [times, others] = [timesIn(one), timesIn(other)];
  return (
    one.replaceAll(TIME, "@") === other.replaceAll(TIME, "@") &&
    times.every(([step, second], i) => step === others[i]?.[0] && Math.abs(second - (others[i]?.[1] ?? 0)) <= apartSeconds)
  );
}
const timesIn = (text: string): readonly (readonly [number, number])[] =>
  [...text.matchAll(TIME)].map(([, step, second]) => [Number(step), Number(second)]);
const show = (value: Json | undefined): string => (value === undefined ? "nothing" : JSON.stringify(value));
