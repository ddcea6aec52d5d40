import {
  encodeJson,
  type FieldError,
  invalid,
  type Json,
  notSupported,
  required,
  tooLong,
  tooMany,
  typeInvalid,
} from "../../../../kube/meta/index.ts";
import { below, shown } from "./paths.ts";

/**
 * One validation error of a value. `name` is its path, with a trailing dot at the root where Kubernetes has one; "plain" errors have none.
 */
export type Problem =
  | { readonly kind: "required"; readonly name: string; readonly message: string }
  | { readonly kind: "enum"; readonly name: string; readonly message: string; readonly value: Json; readonly allowed: readonly Json[] }
  | { readonly kind: "tooLong"; readonly name: string; readonly message: string; readonly max: number }
  | { readonly kind: "tooMany"; readonly name: string; readonly message: string; readonly max: number; readonly actual: number }
  | { readonly kind: "type" | "other"; readonly name: string; readonly message: string; readonly value: Json | undefined }
  | { readonly kind: "plain"; readonly message: string };

/** The result of a validation. `matches` counts what was valid: if all alternatives fail, the errors of the best one are reported. */
export class Result {
  readonly problems: Problem[] = [];
  matches = 0;
  /** It is made at the first problem, because each value has several results, and most have no problem. */
  #messages: Set<string> | undefined;
  /** Each message is reported once. */
  add(problem: Problem): void {
    this.#messages ??= new Set();
    if (this.#messages.has(problem.message)) return;
    this.#messages.add(problem.message);
    this.problems.push(problem);
  }
  merge(other: Result): void {
    for (const problem of other.problems) this.add(problem);
    this.matches += other.matches;
  }
  get isValid(): boolean {
    return this.problems.length === 0;
  }
}

/** "" and "a" make "a"; the root has no path at all. */
const join = (root: string, name: string): string => {
  const own = name === "." ? "" : name.replace(/^\./, "");
  return own === "" ? root : below(root, own);
};

export const fieldErrors = (root: string, problems: readonly Problem[]): readonly FieldError[] => problems.map((p) => fieldError(root, p));
function fieldError(root: string, p: Problem): FieldError {
  if (p.kind === "plain") return invalid(shown(root), "", p.message);
  const path = shown(join(root, p.name));
  switch (p.kind) {
    case "required":
      return required(path);
    case "enum":
      return notSupported(
        path,
        p.value,
        p.allowed.map((v) => (typeof v === "string" ? v : encodeJson(v))),
      );
    case "tooLong":
      return tooLong(path, p.max);
    case "tooMany":
      return tooMany(path, p.actual, p.max);
    case "type":
      return typeInvalid(path, p.value ?? "", p.message);
    default:
      return invalid(path, p.value ?? "", p.message);
  }
}
