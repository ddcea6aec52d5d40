import { isObject, type Json, type JsonObject } from "../../../kube/meta/index.ts";
import { parseStrictYaml } from "../../../kube/schema/index.ts";
import { AuthenticationConfigError } from "./errors.ts";

const GROUP = "apiserver.config.k8s.io";
const VERSIONS: readonly unknown[] = ["v1", "v1beta1", "v1alpha1"].map((version) => `${GROUP}/${version}`);

/**
 * One mapping of a configuration, read as Kubernetes reads it: a key that it does not have is refused, and so is a value of another type.
 * null, "" and an empty list or mapping mean that nothing is set, because Go programs write fields in this way.
 */
export class Section {
  readonly #value: JsonObject;
  readonly #at: string;
  /** Before the name of a field. */
  readonly #prefix: string;

  constructor(value: Json | undefined, keys: readonly string[], at: string, prefix = `${at}.`) {
    this.#at = at;
    this.#prefix = prefix;
    const object = value ?? {};
    if (!isObject(object)) throw new AuthenticationConfigError(`${at}: write a mapping`);
    this.#value = object;
    const unknown = Object.keys(object).find((key) => !keys.includes(key));
    if (unknown !== undefined) this.refuse(`there is no ${unknown}: ${keys.join(", ")}`);
  }
  refuse(why: string): never {
    throw new AuthenticationConfigError(`${this.#at}: ${why}`);
  }
  refuseField(key: string, why: string): never {
    throw new AuthenticationConfigError(`${this.placeOf(key)}: ${why}`);
  }
  placeOf(key: string): string {
    return `${this.#prefix}${key}`;
  }

  has(key: string): boolean {
    return (this.#value[key] ?? null) !== null;
  }
  /** As it is written; undefined: nothing is set. */
  value(key: string): Json | undefined {
    return this.#value[key] ?? undefined;
  }
  text(key: string): string {
    const value = this.#value[key] ?? "";
    return typeof value === "string" ? value : this.refuseField(key, "write a text, in quotes");
  }
  requiredText(key: string, why = "write a text"): string {
    return this.text(key) || this.refuseField(key, why);
  }
  flag(key: string, absent: boolean): boolean {
    const value = this.#value[key] ?? absent;
    return typeof value === "boolean" ? value : this.refuseField(key, "write true or false, without quotes");
  }
  /** A text, or a number or truth value that was written without quotes. */
  scalar(key: string): string {
    const value = this.#value[key] ?? "";
    return typeof value === "boolean" || Number.isSafeInteger(value) ? String(value) : this.text(key);
  }
  texts(key: string): readonly string[] {
    const values = this.#list(key);
    return values.every((value) => typeof value === "string" && value !== "")
      ? (values as readonly string[])
      : this.refuseField(key, "write a list of texts");
  }
  section(key: string, keys: readonly string[]): Section {
    return new Section(this.#value[key], keys, this.placeOf(key));
  }
  sections(key: string, keys: readonly string[]): readonly Section[] {
    return this.#list(key).map((value, i) => new Section(value, keys, `${this.placeOf(key)}[${i}]`));
  }
  #list(key: string): readonly Json[] {
    const value = this.#value[key] ?? [];
    return Array.isArray(value) ? value : this.refuseField(key, "write a list");
  }
}

/** The fields of a file of this kind. Throws AuthenticationConfigError. */
export function readConfiguration(text: string, file: string, kind: string, keys: readonly string[]): Section {
  let top: Json;
  try {
    top = parseStrictYaml(text);
  } catch (error) {
    throw new AuthenticationConfigError(`${file}: ${(error as Error).message}`);
  }
  if (!isObject(top) || top["kind"] !== kind || !VERSIONS.includes(top["apiVersion"]))
    throw new AuthenticationConfigError(`${file}: write apiVersion: ${GROUP}/v1 and kind: ${kind}`);
  return new Section(top, ["kind", "apiVersion", ...keys], file, `${file}: `);
}
