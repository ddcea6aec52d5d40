import { encodeJson } from "../../../../lib/base/json/index.ts";
import { fetchApi, Refused } from "../../api.ts";
import { type DiffLine, diff } from "./diff.ts";
import { merge } from "./merge.ts";
import { type Fields, isFields, lineOf, readYaml, writeYaml } from "./yaml.ts";

/** A change of an object, from the text to what the API says of it. */

export interface Problem {
  readonly line: number;
  readonly text: string;
}
/** What the object would be, as the server says. Nothing is saved yet. */
export interface Proposal {
  readonly lines: readonly DiffLine[];
  readonly body: string;
  /** Fields that somebody else changed too. */
  readonly conflicts: readonly string[];
}

export async function readObject(path: string): Promise<{ readonly full: Fields; readonly shown: Fields }> {
  const full = await objectIn(await fetchApi(`${path}?pretty=false`));
  return { full, shown: withoutNoise(full) };
}

/** Asks the server without saving, on top of what others changed since `base`. Rejects with what `problemsIn` reads. */
export async function propose(path: string, base: Fields, mine: Fields): Promise<Proposal> {
  const { full, shown } = await readObject(path);
  const { value, conflicts } = merge({ base, mine, theirs: shown });
  const body = encodeJson(withVersion(isFields(value) ? value : {}, full));
  const answer = await fetchApi(`${path}?dryRun=All&fieldValidation=Strict&pretty=false`, { method: "PUT", body });
  return { lines: diff(writeYaml(shown), writeYaml(withoutNoise(await objectIn(answer)))), body, conflicts };
}
export const save = (path: string, body: string): Promise<Response> => fetchApi(`${path}?fieldValidation=Strict`, { method: "PUT", body });

/** JSON is YAML too, and this reader keeps long numbers. */
async function objectIn(response: Response): Promise<Fields> {
  const got = readYaml(await response.text());
  if (got.kind === "wrong") throw new Error(got.message);
  return got.value;
}

/** What servers keep for themselves, and nobody edits. */
function withoutNoise(object: Fields): Fields {
  const { managedFields, resourceVersion, generation, ...metadata } = (object["metadata"] ?? {}) as Fields;
  return { ...object, metadata };
}
/** Refused if somebody is faster once more. */
const withVersion = (object: Fields, { metadata }: Fields): Fields => ({
  ...object,
  metadata: { ...(object["metadata"] as Fields), resourceVersion: (metadata as Fields)["resourceVersion"] as string },
});

/** The API names the fields that it does not like. */
export function problemsIn(error: Error, text: string): readonly Problem[] {
  const causes = error instanceof Refused ? error.causes : [];
  if (causes.length > 0) return causes.map(({ field, message }) => ({ line: lineOf(text, field), text: `${field}: ${message}` }));
  const unknown = unknownIn(error.message);
  if (unknown.length === 0) return [{ line: 1, text: error.message }];
  return unknown.map((field) => ({ line: lineOf(text, field), text: `unknown field "${field}"` }));
}
/** A write names them in quotes, an apply as `.spec.replica: field not declared in schema`. */
function unknownIn(message: string): readonly string[] {
  const quoted = [...message.matchAll(/unknown field "([^"]+)"/g)].map(([, field = ""]) => field);
  const applied = message.split(": field not declared").slice(0, -1);
  return [...quoted, ...applied.map((part) => part.slice(part.lastIndexOf(" ") + 2))];
}
