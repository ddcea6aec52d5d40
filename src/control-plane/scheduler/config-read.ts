import { isObject, type Json, type JsonObject, parseDuration } from "../../kube/meta/index.ts";

/** A configuration that cannot be used: where, what, and what to write. */
export class SchedulerConfigError extends Error {
  override readonly name = "SchedulerConfigError";
}

/** One mapping of the configuration file, read key by key. The error for an unknown key lists the known ones. */
export class Section {
  readonly #map: JsonObject;
  readonly path: string;
  constructor(value: Json | undefined, path: string, known: readonly string[]) {
    this.path = path;
    if (!isObject(value)) throw new SchedulerConfigError(`${path}: write a mapping of keys to values`);
    const unknown = Object.keys(value).find((key) => !known.includes(key));
    if (unknown !== undefined) throw new SchedulerConfigError(`${path}.${unknown}: unknown field; known are ${known.join(", ")}`);
    this.#map = value;
  }
  get(key: string): Json | undefined {
    return this.#map[key] ?? undefined;
  }
  text(key: string): string | undefined {
    const value = this.get(key);
    if (value === undefined || typeof value === "string") return value;
    throw new SchedulerConfigError(`${this.path}.${key}: write a text`);
  }
  number(key: string, least: number, most: number): number | undefined {
    const value = this.get(key);
    if (value === undefined) return undefined;
    if (typeof value === "number" && value >= least && value <= most) return value;
    throw new SchedulerConfigError(`${this.path}.${key}: write a number from ${least} to ${most}`);
  }
  flag(key: string): boolean | undefined {
    const value = this.get(key);
    if (value === undefined || typeof value === "boolean") return value;
    throw new SchedulerConfigError(`${this.path}.${key}: write true or false`);
  }
  list(key: string): readonly Json[] {
    const value = this.get(key) ?? [];
    if (Array.isArray(value)) return value;
    throw new SchedulerConfigError(`${this.path}.${key}: write a list`);
  }
  section(key: string, known: readonly string[]): Section | undefined {
    const value = this.get(key);
    return value === undefined ? undefined : new Section(value, `${this.path}.${key}`, known);
  }
  sections(key: string, known: readonly string[]): readonly Section[] {
    return this.list(key).map((value, i) => new Section(value, `${this.path}.${key}[${i}]`, known));
  }
}

/** Keys that every object of the configuration may have. */
export const HEAD: readonly string[] = ["apiVersion", "kind"];

/** A sentence for each of these keys that the section has, although it has no effect here. `reasons`: why, by key. */
export const notesOn = (section: Section, reasons: Readonly<Record<string, string>>): readonly string[] =>
  Object.entries(reasons).flatMap(([key, why]) =>
    section.get(key) === undefined ? [] : [`${section.path}.${key} has no effect here: ${why}`],
  );

const NS_PER_MS = 1_000_000;
/** A duration as Go writes it, such as 500ms, 5s or 1m30s. */
export function durationMs(section: Section, key: string): number | undefined {
  const text = section.text(key);
  if (text === undefined) return undefined;
  const ns = parseDuration(text);
  if (ns === undefined || ns < 0n) throw new SchedulerConfigError(`${section.path}.${key}: ${text} is not a duration such as 500ms or 5s`);
  return Number(ns) / NS_PER_MS;
}
