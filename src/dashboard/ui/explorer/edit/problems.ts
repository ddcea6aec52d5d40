import { type Fields, isFields, type Value } from "../../../server/history/index.ts";
import { fetchJson, Refused } from "../../api.ts";
import { lineOf, lineOfSyntaxError } from "./yaml.ts";

export interface Problem {
  readonly line: number;
  readonly text: string;
}

/** Returns the objects of a YAML text, as kubectl would read them. It rejects with an error that `problemsIn` can place. */
export async function parseObjects(text: string): Promise<readonly Fields[]> {
  const values = await fetchJson<readonly Value[]>("/manifests", { method: "POST", type: "application/yaml", body: text });
  if (!values.every(isFields)) throw new Error("An object begins with fields like kind: and metadata:");
  return values;
}

/** An object's place in the text is its document and, within a List, a prefix such as "items[2].". */
export interface Place {
  readonly index: number;
  readonly prefix: string;
}

/** Places an error at the lines of the fields that it names. */
export function problemsIn(error: Error, text: string, { index, prefix }: Place = { index: 0, prefix: "" }): readonly Problem[] {
  if (error.message.startsWith("invalid YAML in ")) return [{ line: lineOfSyntaxError(text, error.message), text: error.message }];
  const at = (field: string, message: string): Problem => ({ line: lineOf(text, prefix + field, index), text: message });
  const causes = error instanceof Refused ? error.causes : [];
  const unknown = [...new Set([...error.message.matchAll(/unknown field "([^"]+)"/g)].map(([, field = ""]) => field))];
  if (unknown.length > 0) return unknown.map((field) => at(field, `unknown field "${field}"`));
  return causes.length > 0 ? causes.map(({ field, message }) => at(field, `${field}: ${message}`)) : [at("", error.message)];
}
