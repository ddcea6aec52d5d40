import { encodeJson } from "../../../../lib/base/json/index.ts";
import type { Fields } from "../../../server/history/index.ts";
import { fetchJson, Refused } from "../../api.ts";
import { type DiffLine, diff } from "../../parts/text-diff.ts";
import type { Draft } from "./drafts.tsx";
import { merge, type PatchOperation, toPatch } from "./merge.ts";
import { parseObjects } from "./problems.ts";
import { writeYaml } from "./yaml.ts";

// Saves an edit as `kubectl edit` does: as a patch with the differences between the text that the user began with and the edited one.

/** What the object would be, as the server says. Nothing is saved yet. */
export interface Proposal {
  readonly lines: readonly DiffLine[];
  readonly patch: string;
  /** Fields that somebody else changed too. */
  readonly conflicts: readonly string[];
}

/** Writes an object without the metadata that servers keep for themselves. */
export const toEditedText = (object: Fields): string => writeYaml(withoutNoise(object));

function withoutNoise(object: Fields): Fields {
  const { managedFields, resourceVersion, generation, ...metadata } = (object["metadata"] ?? {}) as Fields;
  return { ...object, metadata };
}

/** Puts the user's changes on top of the object as it is now. */
async function rebase(path: string, { baseText, text }: Draft) {
  const [[base], [mine, ...others], current] = await Promise.all([
    parseObjects(baseText),
    parseObjects(text),
    fetchJson<Fields>(`${path}?pretty=false`),
  ]);
  if (mine === undefined || others.length > 0) throw new Error("The text must have exactly one object. New creates further ones.");
  const theirs = withoutNoise(current);
  const { value, conflicts } = merge({ base, mine, theirs });
  // A review says nothing about another object that has taken this one's name since.
  const isSameObject: PatchOperation = { op: "test", path: "/metadata/uid", value: (theirs["metadata"] as Fields)["uid"] ?? null };
  return { theirs, conflicts, operations: [isSameObject, ...toPatch(theirs, value)] };
}

const sendPatch = (path: string, body: string, query = ""): Promise<Fields> =>
  fetchJson<Fields>(`${path}?fieldValidation=Strict&pretty=false${query}`, { method: "PATCH", type: "application/json-patch+json", body });

/** Asks the server without saving. It rejects with an error that `problemsIn` can place. */
export async function propose(path: string, draft: Draft): Promise<Proposal> {
  const { theirs, conflicts, operations } = await rebase(path, draft);
  const patch = encodeJson(operations);
  const result = await sendPatch(path, patch, "&dryRun=All");
  // The status may have moved between the two requests, which is not the user's change.
  const isStatusEdited = operations.some((operation) => `${operation.path}/`.startsWith("/status/"));
  const toComparedText = ({ status, ...rest }: Fields): string =>
    toEditedText(isStatusEdited && status !== undefined ? { ...rest, status } : rest);
  return { lines: diff(toComparedText(theirs), toComparedText(result)), patch, conflicts };
}

/** Returns false, and saves nothing, if the edited fields have changed or the object was replaced since the review. */
export async function save(path: string, draft: Draft, reviewed: Proposal): Promise<boolean> {
  const isOutdated = async (): Promise<boolean> => encodeJson((await rebase(path, draft)).operations) !== reviewed.patch;
  if (await isOutdated()) return false;
  try {
    await sendPatch(path, reviewed.patch);
    return true;
  } catch (error) {
    // The API reports a failed test of a JSON patch like an invalid value, and does not name the test.
    if (error instanceof Refused && error.code === 422 && (await isOutdated())) return false;
    throw error;
  }
}
