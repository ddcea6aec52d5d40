import { encodeJson } from "../../../../lib/base/json/index.ts";
import { fetchJson } from "../../api.ts";
import { groupOf, type Kind, kindNamed, pathOf } from "../../parts/kinds.ts";
import { type Problem, problemsIn } from "./change.ts";
import { type Fields, isFields, readYaml } from "./yaml.ts";

/** Creates the objects that a text describes, one after the other, as `kubectl create` does. */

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

export interface Created {
  /** Kinds with names. */
  readonly done: readonly string[];
  readonly problems: readonly Problem[];
}

/** Stops at the first object that is refused. `sent` has the objects that an earlier call has created, which are skipped, and gets the new ones. */
export async function create(text: string, namespace: string, sent: Set<string>): Promise<Created> {
  const done: string[] = [];
  const earlier = new Set(sent);
  for (const { text: part, above } of partsOf(text)) {
    const below = (problems: readonly Problem[]): Created => ({ done, problems: problems.map((p) => ({ ...p, line: p.line + above })) });
    const read = readYaml(part);
    if (read.kind === "wrong") return below([{ line: read.line, text: read.message }]);
    const target = targetOf(read.value, namespace);
    if (typeof target === "string") return below([{ line: 1, text: target }]);
    const body = encodeJson(read.value);
    if (earlier.has(body)) continue;
    try {
      const { metadata } = await fetchJson<{ readonly metadata: { readonly name: string } }>(`${target.path}?fieldValidation=Strict`, {
        method: "POST",
        body,
      });
      sent.add(body);
      done.push(`${target.kind.kind} ${metadata.name}`);
    } catch (error) {
      return below(problemsIn(error as Error, part));
    }
  }
  return { done, problems: [] };
}

function targetOf(object: Fields, fallback: string): { readonly path: string; readonly kind: Kind } | string {
  const { apiVersion, kind: kindName, metadata } = object;
  if (typeof apiVersion !== "string" || typeof kindName !== "string") return "apiVersion: and kind: say what it is, like v1 and ConfigMap.";
  const kind = kindNamed(groupOf(apiVersion), kindName);
  if (kind === undefined) return `The cluster knows no ${kindName} of ${apiVersion}.`;
  const namespace = isFields(metadata) ? metadata["namespace"] : undefined;
  const inside = typeof namespace === "string" && namespace !== "" ? namespace : fallback;
  const version = apiVersion.slice(apiVersion.indexOf("/") + 1);
  return { path: pathOf({ ...kind, version }, inside), kind };
}
