// `trimast try` finds controller bugs by comparing runs with faults against a baseline: recordings of the same test steps without faults.
// It saves the faults that exposed a bug in a plan file, which users can commit and replay. This module packs the baseline into that
// file, so that a replay need not record it again. The packed baseline is only a cache, and is ignored if it is outdated.
//
// For each step of each run, a baseline has a snapshot of all items, which are Kubernetes objects and plain etcd keys. To pack it:
// 1. Keep only the items that differ from the state after the user's setup commands.
// 2. Redact Secrets, by replacing their values with digests. Give up if a credential is still visible elsewhere.
// 3. Replace the values that differ in every setup (UIDs and the CA certificate) with placeholders.
// 4. Encode the result as "CHECKSUM:DATA", where DATA is Brotli-compressed JSON in base64.
//
// Unpacking reverses steps 4, 3 and 1. Redaction cannot be reversed, so a replay compares the values of Secrets by their digests.

import { createHash } from "node:crypto";
import { brotliCompressSync, brotliDecompressSync, constants } from "node:zlib";
import { VERSION } from "../../../cluster/settings/index.ts";
import {
  type Baseline,
  buildBaseline,
  type Difference,
  type Finding,
  type Item,
  idOf,
  isPlainKey,
  type Snapshot,
  type StepRecord,
} from "../../../faults/search/index.ts";
import { isCredentialName, SecretValues } from "../../../kube/secrets/index.ts";
import { encodeJson, parseJson } from "../../../lib/base/index.ts";
import { BASELINE_JSON_BYTES_MAX, PACKED_BASELINE_BYTES_MAX } from "../limits.ts";
import type { Scenario } from "../types.ts";
import { isIgnoredBy } from "./ignore.ts";
import { listSymptoms } from "./symptoms.ts";

/** The cluster's state after the user's setup commands. A replay repeats the setup, and gets new UIDs and a new CA. */
export interface SetupState {
  /** The test's steps and settings. */
  readonly scenario: Scenario;
  /** The cluster's objects and keys at the start of each run. */
  readonly initialState: Snapshot;
  /** The cluster's CA certificate. */
  readonly ca: string;
}

export interface CachedBaseline {
  readonly baseline: Baseline;
  /** The user's CEL invariants are compiled against these API resources. */
  readonly resources: readonly string[];
  /** Identifies the failure that the plan caused when the file was written, so that a replay can recognize it. */
  readonly findingFingerprint: string;
}

/** The record of one test step. It holds only the objects that changed (`items`) or were deleted (`gone`) since the setup. */
type PackedStep = Omit<StepRecord, "snapshot"> & { readonly items: readonly Item[]; readonly gone: readonly string[] };

/** The stored JSON. */
interface PackedBaseline {
  readonly resources: CachedBaseline["resources"];
  /** The fingerprint of the plan's failure, under the name that it has in existing plan files. */
  readonly alarm: CachedBaseline["findingFingerprint"];
  /**
   * Records which generated values must be equal, such as a password in a Secret and its copy in another object. This cannot be
   * recomputed once the Secret's values have been replaced with digests.
   */
  readonly relations: Baseline["relations"];
  readonly runs: readonly (readonly PackedStep[])[];
}

interface ObjectBody {
  readonly metadata?: { readonly uid?: string; readonly annotations?: Record<string, string>; managedFields?: undefined };
  readonly data?: Record<string, string>;
}

/** A digest can stand in for a value of a Secret, so it must be valid base64. That is why it has 32 alphanumeric characters. */
const computeDigest = (text: string): string => `sha256${createHash("sha256").update(text).digest("hex").slice(0, 26)}`;

/** Hashes a failure (a finding) together with the test step in which it occurred. */
export const fingerprintFinding = (finding: Finding, step: number): string =>
  computeDigest(encodeJson([step, listSymptoms(finding), finding.differences.map(({ actual }) => actual)]));

/**
 * Ties the data to the Trimast version and the test settings that it was recorded with, and detects corruption. The
 * recovery timeout (`patienceMs`) is left out, so that changing it does not invalidate the baseline.
 */
const computeChecksum = (scenario: Scenario, data: string): string =>
  computeDigest(encodeJson([VERSION, { ...scenario, patienceMs: 0 }, data]));

/** Replaces the values of a Secret with their digests, and drops the `managedFields` of every object. */
function redactItem(item: Item): Item {
  if (isPlainKey(item)) return item;
  const body = parseJson(item.text) as ObjectBody;
  const { metadata = {}, data = {} } = body;
  metadata.managedFields = undefined;
  if (item.resource === "secrets") {
    const { annotations = {} } = metadata;
    for (const [key, value] of Object.entries(data)) data[key] = computeDigest(value);
    // kubectl and kopf keep a copy of the object in an annotation.
    for (const [key, value] of Object.entries(annotations)) if (value.startsWith("{")) annotations[key] = computeDigest(value);
  }
  return { ...item, text: encodeJson(body) };
}

/**
 * Returns whether a field differs only because the baseline has the digest of the value that the replay found.
 *
 * A difference may also cover several objects with random names, which cannot be paired between runs. `actual` is then a list of their
 * values, such as "a, b", and `expected` is the sorted list of the digests.
 */
const isCausedByRedaction = ({ expected, actual }: Difference): boolean =>
  expected === computeDigest(actual) || expected === actual.split(", ").map(computeDigest).sort().join(", ");

const escapeJson = (text: string): string => JSON.stringify(text).slice(1, -1);

/** Returns a [value, placeholder] pair for the CA certificate and for each UID. They are substituted in the serialized JSON text. */
function listPlaceholders({ initialState, ca }: SetupState): readonly (readonly [string, string])[] {
  const uids = [...initialState].flatMap(([id, item]) => {
    const uid = isPlainKey(item) ? undefined : (parseJson(item.text) as ObjectBody).metadata?.uid;
    return uid ? [[uid, `<uid ${computeDigest(id)}>`] as const] : [];
  });
  // An item's text is itself JSON, so the certificate's line breaks are escaped twice when the item is serialized.
  return [[escapeJson(escapeJson(ca)), "<the cluster's CA>"], ...uids];
}

/**
 * Returns whether the JSON contains a password from the environment or from a Secret. The controller may have copied
 * one into any object, and no reviewer or secret scanner would notice it after compression.
 */
function hasCredential(json: string, { runs }: Baseline, envs: readonly NodeJS.ProcessEnv[]): boolean {
  // A password that a person chose could be guessed from its digest.
  const isDigested = ([name, value]: [string, string | undefined]): boolean =>
    isCredentialName(name) && !!value && json.includes(computeDigest(Buffer.from(value).toString("base64")));
  if (envs.some((env) => Object.entries(env).some(isDigested))) return true;

  const credentials = new SecretValues();
  for (const env of envs) credentials.addEnvironment(env);
  const items = runs.flat().flatMap(({ snapshot, changes }) => [...snapshot.values(), ...changes.map(({ item }) => item)]);
  for (const text of new Set(items.filter(({ resource }) => resource === "secrets").map((item) => item.text)))
    credentials.addSecretData((parseJson(text) as ObjectBody).data, isCredentialName);
  return credentials.occursIn(json);
}

/** Reduces a step's snapshot to its differences from `initialState`. It also drops Kubernetes Events and redacts Secrets. */
function packStep({ snapshot, changes, ...rest }: StepRecord, initialState: Snapshot): PackedStep {
  const isEvent = (item: Item): boolean => item.resource === "events";
  const hasChanged = (item: Item): boolean => initialState.get(idOf(item))?.text !== item.text;
  return {
    ...rest,
    changes: changes.filter(({ item }) => !isEvent(item)).map((change) => ({ ...change, item: redactItem(change.item) })),
    items: [...snapshot.values()].filter((item) => !isEvent(item) && hasChanged(item)).map(redactItem),
    gone: [...initialState.keys()].filter((id) => !snapshot.has(id)),
  };
}

function unpackStep({ items, gone, ...rest }: PackedStep, initialState: Snapshot): StepRecord {
  const snapshot = new Map(initialState);
  for (const id of gone) snapshot.delete(id);
  for (const item of items) snapshot.set(idOf(item), item);
  return { ...rest, snapshot };
}

/**
 * Returns undefined if the result is unfit to be committed, because it is too large or contains a credential. `envs`
 * holds the variables that the controller received in addition to this process's environment.
 */
export function packBaseline(
  { baseline, resources, findingFingerprint }: CachedBaseline,
  setup: SetupState,
  envs: readonly NodeJS.ProcessEnv[],
): string | undefined {
  const { initialState, scenario } = setup;
  const runs = baseline.runs.map((run) => run.map((step) => packStep(step, initialState)));
  const packed: PackedBaseline = { resources, alarm: findingFingerprint, relations: baseline.relations, runs };
  const json = encodeJson(packed);
  if (Buffer.byteLength(json) > BASELINE_JSON_BYTES_MAX || hasCredential(json, baseline, [process.env, ...envs])) return undefined;

  const text = listPlaceholders(setup).reduce((result, [value, placeholder]) => result.replaceAll(value, placeholder), json);
  // At Brotli's default quality, this call would block for seconds, and stall the test clusters that run in parallel in this process.
  const data = brotliCompressSync(text, { params: { [constants.BROTLI_PARAM_QUALITY]: 5 } }).toString("base64");
  // The checksum comes first, so that an outdated baseline is rejected without decompressing it.
  return data.length > PACKED_BASELINE_BYTES_MAX ? undefined : `${computeChecksum(scenario, data)}:${data}`;
}

/** Returns undefined if the data is corrupt, or belongs to another version or other test settings. */
export function unpackBaseline(encoded: string, setup: SetupState): CachedBaseline | undefined {
  const { initialState, scenario } = setup;
  const [checksum, data = ""] = encoded.split(":");
  if (checksum !== computeChecksum(scenario, data)) return undefined;

  // The size limit was checked before the placeholders were inserted, so the text may be longer than that limit.
  const text = brotliDecompressSync(Buffer.from(data, "base64"), { maxOutputLength: 2 * BASELINE_JSON_BYTES_MAX }).toString();
  const json = listPlaceholders(setup).reduce((result, [value, placeholder]) => result.replaceAll(placeholder, value), text);
  const packed = parseJson(json) as PackedBaseline;

  const runs = packed.runs.map((run) => run.map((step) => unpackStep(step, initialState)));
  const isIgnored = (difference: Difference): boolean => isCausedByRedaction(difference) || isIgnoredBy(scenario.ignore ?? [], difference);
  const rebuilt = buildBaseline(runs, isIgnored);
  // Runs that differ from each other cannot serve as a baseline.
  if (rebuilt.kind === "differ") return undefined;
  return { resources: packed.resources, findingFingerprint: packed.alarm, baseline: { ...rebuilt.baseline, relations: packed.relations } };
}
