import { encodeJson } from "../../../../lib/base/json/index.js";
import { fetchApi } from "../../api.js";
import { groupOf, type Kind, kindNamed, pathOf } from "../../parts/kinds.js";
import { type Problem, problemsIn } from "./change.js";
import { type Fields, isFields, readYaml, type Value } from "./yaml.js";

/** Makes or changes what a text describes, one object after the other, as `kubectl apply --server-side` does. */

const MANAGER = "trimast-dashboard";

interface Part {
  readonly text: string;
  /** Lines before it. */
  readonly above: number;
}
/** Objects are divided by lines of three dashes. */
function partsOf(text: string): readonly Part[] {
  const parts: Part[] = [];
  let lines: string[] = [];
  const all = text.split("\n");
  for (const [i, line] of [...all, "---"].entries()) {
    if (line.trimEnd() !== "---") lines.push(line);
    else {
      if (lines.some((l) => l.trim() !== "" && !l.startsWith("#"))) parts.push({ text: lines.join("\n"), above: i - lines.length });
      lines = [];
    }
  }
  return parts;
}

export interface Applied {
  /** Kinds with names. */
  readonly done: readonly string[];
  readonly problems: readonly Problem[];
}

/** Stops at the first object that is refused. Applying the text again does no harm to those before it. */
export async function apply(text: string, namespace: string): Promise<Applied> {
  const done: string[] = [];
  for (const { text: part, above } of partsOf(text)) {
    const below = (problems: readonly Problem[]): Applied => ({ done, problems: problems.map((p) => ({ ...p, line: p.line + above })) });
    const read = readYaml(part);
    if (read.kind === "wrong") return below([{ line: read.line, text: read.message }]);
    const target = targetOf(read.value, namespace);
    if (typeof target === "string") return below([{ line: 1, text: target }]);
    const { path, name, kind } = target;
    try {
      const url = `${path}?fieldManager=${MANAGER}&fieldValidation=Strict`;
      await fetchApi(url, { method: "PATCH", type: "application/apply-patch+yaml", body: encodeJson(read.value) });
      done.push(`${kind.kind} ${name}`);
    } catch (error) {
      return below(problemsIn(error as Error, part));
    }
  }
  return { done, problems: [] };
}

function targetOf(object: Fields, fallback: string): { readonly path: string; readonly name: string; readonly kind: Kind } | string {
  const { apiVersion, kind: kindName, metadata } = object;
  if (typeof apiVersion !== "string" || typeof kindName !== "string") return "apiVersion: and kind: say what it is, like v1 and ConfigMap.";
  const kind = kindNamed(groupOf(apiVersion), kindName);
  if (kind === undefined) return `The cluster knows no ${kindName} of ${apiVersion}.`;
  const { name, namespace } = (isFields(metadata) ? metadata : {}) as { readonly name?: Value; readonly namespace?: Value };
  if (typeof name !== "string" || name === "") return "metadata.name: is missing.";
  const inside = typeof namespace === "string" ? namespace : fallback;
  const version = apiVersion.slice(apiVersion.indexOf("/") + 1);
  return { path: pathOf({ ...kind, version }, inside, name), name, kind };
}
