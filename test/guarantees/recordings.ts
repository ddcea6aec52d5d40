import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { type Change, type History, isKind, revisionOf, scopeOf } from "./checker/history.ts";
import { inOrder, judge } from "./checker/judge.ts";
import { disruptionOf, imageOf, isDeleting, isReady, isWorkload } from "./checker/objects.ts";
import { isMidway, type Recording, scopeOfSeed, storyOf } from "./play/play.ts";
import { compareSnapshots } from "./play/snapshots.ts";

const OF_KUBERNETES = "test/guarantees/kubernetes";
/** The highest quality takes a minute for a hundred histories. */
const QUALITY = { params: { [constants.BROTLI_PARAM_QUALITY]: 6 } };

export const saveRecording = (file: string, recording: Recording): void =>
  writeFileSync(file, brotliCompressSync(JSON.stringify(recording), QUALITY));
export const loadRecording = (file: string): Recording => JSON.parse(brotliDecompressSync(readFileSync(file)).toString());
export const loadKubernetesRecordings = (): readonly Recording[] =>
  readdirSync(OF_KUBERNETES)
    .sort()
    .map((name) => loadRecording(`${OF_KUBERNETES}/${name}`));

/** Returns the alarms of the checker, and the histories that did not settle. */
export const faultsOf = (recording: Recording): readonly string[] => [
  ...judge(recording).alarms.map(({ text }) => text),
  ...recording.failures,
];

type Finals = Pick<Recording, "finals">;
/** Compares each history of Kubernetes with Trimast's for the same seed, and returns those that differ. */
export const compareHistories = (theirs: Finals, ours: Finals): readonly { readonly text: string; readonly isAnnounced: boolean }[] =>
  Object.entries(theirs.finals).flatMap(([key, lines]) => {
    const seed = Number(key);
    const own = ours.finals[seed];
    const { expected, actual, isAnnounced } =
      own !== undefined && isMidway(storyOf(seed))
        ? compareSnapshots(lines, own)
        : { expected: lines, actual: own ?? ["unknown"], isAnnounced: false };
    const [there, here] = [expected.join("; "), actual.join("; ")];
    return there === here
      ? []
      : { text: `${scopeOfSeed(seed)} ends differently\n  Kubernetes: ${there}\n  Trimast:    ${here}`, isAnnounced };
  });
/** Returns the differences of which no event warned. */
export const differencesOf = (theirs: Finals, ours: Finals): readonly string[] =>
  compareHistories(theirs, ours).flatMap(({ text, isAnnounced }) => (isAnnounced ? [] : text));

/** Keeps only the histories with these namespaces. */
export function partOf(recording: Recording, scopes: readonly string[]): Recording {
  const changes = inOrder(recording.changes).filter(({ object }) => scopes.includes(scopeOf(object)));
  const deletedByUser = recording.deletedByUser.filter((uid) => changes.some(({ object }) => object.metadata.uid === uid));
  const finals = Object.entries(recording.finals).filter(([seed]) => scopes.includes(scopeOfSeed(Number(seed))));
  return { ...recording, changes, deletedByUser, finals: Object.fromEntries(finals) };
}

/** Returns one line for each change of a scope, up to a revision. */
export function timelineOf({ changes }: History, scope: string, lastRevision = Number.POSITIVE_INFINITY): readonly string[] {
  const shown = inOrder(changes).filter(({ object }) => scopeOf(object) === scope && revisionOf(object) <= lastRevision);
  return shown.map(({ type, object, atMs }) => {
    const seconds = ((atMs - (shown[0]?.atMs ?? 0)) / 1_000).toFixed(2);
    const deleting = isDeleting(object) && `deleting [${object.metadata.finalizers ?? ""}]`;
    return [revisionOf(object), `${seconds}s`, type, object.kind, object.metadata.name, deleting, ...factsOf(object)]
      .filter(Boolean)
      .join(" ");
  });
}

function factsOf(object: Change["object"]): readonly unknown[] {
  if (isKind(object, "Pod"))
    return [imageOf(object), object.spec.nodeName?.split(".")[1], object.status?.phase, isReady(object) && "ready", disruptionOf(object)];
  if (isKind(object, "Node")) return [textOf(object.spec?.taints)];
  if (isKind(object, "Namespace")) return [textOf(object.metadata.labels)];
  const { spec, status } = object as { readonly spec?: object; readonly status?: object };
  const owners = object.metadata.ownerReferences?.map(({ name }) => `of ${name}`) ?? [];
  return [...owners, isWorkload(object) && imageOf(object.spec.template), textOf(spec), textOf(status)];
}
const LEFT_OUT = new Set([
  "template",
  "jobTemplate",
  "volumeClaimTemplates",
  "selector",
  "conditions",
  "revisionHistoryLimit",
  "progressDeadlineSeconds",
  "fullyLabeledReplicas",
]);
const textOf = (value: object = {}): string =>
  JSON.stringify(value, (key, field) => (LEFT_OUT.has(key) ? undefined : field)).replaceAll('"', "");
