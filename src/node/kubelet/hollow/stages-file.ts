import { type Document, isAlias, isMap, isNode, isScalar, isSeq, YAMLMap } from "yaml";
import { parseDuration } from "../../../kube/meta/index.ts";
import { errorAt, expectKeys, expectMapping, readYamlDocuments, type YamlFile } from "../../../lib/base/yaml/index.ts";
import { STAGES_MAX } from "./limits.ts";
import { type Next, POD_STATES, type Stage } from "./stages.ts";

// Hollow nodes simulate pods without running containers. A stage, as in KWOK, is a user's rule for that simulation:
// pods that match a selector move from one state to the next after a delay. This module parses a YAML file of stages.
// The file's stages take precedence over the built-in ones, and the first stage that matches a pod applies to it.
//
// The parser works on YAML nodes, because they have the positions for error messages. `map.get(key, true)` returns such a node instead of
// its plain value.

/** Reports an invalid stage. The message has the file, line and column, and explains how to fix it. */
export class StageError extends Error {
  override readonly name = "StageError";
}

export const API_VERSION = "trimast.dev/v1alpha1";
export const EXIT_CODE_MAX = 255;
/** Maps each key of `spec.next` to the keys that it may contain. With `stays`, the pod remains in its current state. */
const NEXT_KEYS = {
  running: ["notReady", "container"],
  waiting: ["reason", "message", "container"],
  exited: ["code", "reason", "container"],
  stays: [],
} as const;
export const NEXT_KINDS = ["running", "waiting", "exited", "stays"] as const;
/** Matches `true`, including YAML 1.1's other spellings of it. */
const YAML_TRUE = /^(?:true|yes|y|on)$/i;

/** Parses one stage from each YAML document. Throws StageError if the file is invalid. */
export function parseStages(text: string, file: string): readonly Stage[] {
  const error: YamlFile["error"] = ({ line, col }, message) => new StageError(`${file}:${line}:${col}: ${message}`);
  const parsed = readYamlDocuments(text);
  if (parsed.kind === "error") throw error(parsed, parsed.message);
  const documents = parsed.documents.filter(({ contents }) => !isEmpty(contents));
  if (documents.length > STAGES_MAX) throw new StageError(`${file}: ${documents.length} stages; at most ${STAGES_MAX}`);
  return documents.map((document) => {
    const source = { lines: parsed.lines, error };
    resolveAliases(source, document);
    return readStage(source, document.contents);
  });
}

function readStage(file: YamlFile, node: unknown): Stage {
  const top = readMapping(file, node, "a stage", ["apiVersion", "kind", "metadata", "spec"]);
  if (top.get("apiVersion") !== API_VERSION || top.get("kind") !== "Stage")
    throw errorAt(file, node, `write apiVersion: ${API_VERSION} and kind: Stage`);
  for (const key of ["metadata", "spec"]) if (isEmpty(top.get(key, true))) throw errorAt(file, node, `\`${key}\` is missing`);
  const metadata = readSection(file, top, "metadata", ["name"]);
  const spec = readSection(file, top, "spec", ["selector", "from", "delay", "next"]);
  const state = readString(file, spec, "from") ?? "Pending";
  const from = POD_STATES.find((name) => name === state);
  if (from === undefined) throw errorAt(file, spec.get("from", true), `spec.from: write one of ${POD_STATES.join(", ")}`);
  return {
    name: readString(file, metadata, "name") ?? "",
    selector: readSelector(file, readSection(file, spec, "selector", ["matchLabels", "matchAnnotations", "owner", "images"])),
    from,
    delayMs: readDelayMs(file, spec),
    next: readNext(file, spec),
  };
}

function readSelector(file: YamlFile, selector: YAMLMap): Stage["selector"] {
  const readPairs = (name: string): Record<string, string> =>
    Object.fromEntries(
      readSection(file, selector, name).items.map(({ key, value }) => [
        scalarToString(file, key, name),
        // A missing value has no node. Passing the selector instead makes the error point to the selector's position.
        scalarToString(file, value ?? selector, name),
      ]),
    );
  return {
    labels: readPairs("matchLabels"),
    annotations: readPairs("matchAnnotations"),
    owner: readString(file, selector, "owner") ?? "",
    imagePrefixes: readStrings(file, selector, "images"),
  };
}

function readDelayMs(file: YamlFile, spec: YAMLMap): number {
  const delay = readString(file, spec, "delay") ?? "0s";
  const nanoseconds = parseDuration(delay);
  if (nanoseconds === undefined || nanoseconds < 0n)
    throw errorAt(file, spec.get("delay", true), `spec.delay: ${delay} is not a duration such as 200ms, 5s or 1m30s`);
  return Number(nanoseconds) / 1e6;
}

function readNext(file: YamlFile, spec: YAMLMap): Next {
  const next = readSection(file, spec, "next", NEXT_KINDS);
  const [kind, ...others] = NEXT_KINDS.filter((name) => next.has(name));
  if (kind === undefined || others.length > 0)
    throw errorAt(file, spec.get("next", true) ?? spec, `spec.next: write one of ${NEXT_KINDS.join(", ")}`);
  const node = next.get(kind, true);
  // The value `true`, as in `stays: true` or `running: true`, is short for an empty mapping, so every field gets its default.
  const fields = isScalar(node) && YAML_TRUE.test(String(node.value)) ? new YAMLMap() : readSection(file, next, kind, NEXT_KEYS[kind]);
  const reason = readString(file, fields, "reason");
  const container = readString(file, fields, "container");
  if (container !== undefined && spec.get("from") === "Terminating")
    throw errorAt(file, fields.get("container", true), "container: a terminating pod stops as a whole, so leave it out");
  const target = container === undefined ? {} : { container };
  switch (kind) {
    case "running":
      return { kind, notReady: readStrings(file, fields, "notReady"), ...target };
    case "waiting":
      return { kind, reason: reason ?? "ImagePullBackOff", message: readString(file, fields, "message") ?? "", ...target };
    case "exited": {
      const code = readExitCode(file, fields);
      return { kind, code, reason: reason ?? (code === 0 ? "Completed" : "Error"), ...target };
    }
    default:
      return { kind };
  }
}

function readExitCode(file: YamlFile, exited: YAMLMap): number {
  const code = readString(file, exited, "code") ?? "0";
  if (/^\d+$/.test(code) && Number(code) <= EXIT_CODE_MAX) return Number(code);
  throw errorAt(file, exited.get("code", true), `code: write a number from 0 to ${EXIT_CODE_MAX}`);
}

const isEmpty = (node: unknown): boolean => node === undefined || node === null || (isScalar(node) && node.value === null);

/** Reads the mapping under a key, or an empty one if it is absent. Without `keys`, any key is allowed. */
function readSection(file: YamlFile, parent: YAMLMap, name: string, keys?: readonly string[]): YAMLMap {
  const node = parent.get(name, true);
  return isEmpty(node) ? new YAMLMap() : readMapping(file, node, `\`${name}\``, keys);
}

function readMapping(file: YamlFile, node: unknown, name: string, keys?: readonly string[]): YAMLMap {
  const map = expectMapping(file, node, name);
  // Apply YAML's merge key. The mapping's own keys take precedence.
  const merged: unknown = map.get("<<", true);
  if (map.delete("<<"))
    for (const source of isSeq(merged) ? merged.items : [merged])
      for (const pair of readMapping(file, source, "`<<`").items) if (!map.has(pair.key)) map.items.push(pair);
  if (keys !== undefined) expectKeys(file, map, keys);
  return map;
}

function readString(file: YamlFile, map: YAMLMap, name: string): string | undefined {
  const node = map.get(name, true);
  return isEmpty(node) ? undefined : scalarToString(file, node, name);
}

/** Accepts a list or a single value, like the cluster configuration file. */
function readStrings(file: YamlFile, map: YAMLMap, name: string): readonly string[] {
  const node: unknown = map.get(name, true);
  if (isEmpty(node)) return [];
  return (isSeq(node) ? node.items : [node]).map((item) => scalarToString(file, item, name));
}

/** Numbers and booleans count as strings only if YAML keeps their spelling: 1.10 would become "1.1". */
function scalarToString(file: YamlFile, node: unknown, name: string): string {
  if (!isScalar(node) || node.value === null) throw errorAt(file, node, `${name}: write a string`);
  const value = String(node.value);
  if (typeof node.value === "string" || value === node.source) return value;
  throw errorAt(file, node, `${name}: YAML reads ${node.source} as ${value}; write it in quotes`);
}

/** Replaces each alias with its anchored node, without copying it. */
function resolveAliases(file: YamlFile, document: Document): void {
  const anchors = new Map<string, unknown>();
  const resolve = (node: unknown): unknown => {
    if (!isAlias(node)) {
      if (isNode(node) && node.anchor !== undefined) anchors.set(node.anchor, node);
      if (isSeq(node)) node.items = node.items.map(resolve);
      if (isMap(node)) for (const pair of node.items) Object.assign(pair, { key: resolve(pair.key), value: resolve(pair.value) });
      return node;
    }
    if (!anchors.has(node.source))
      throw errorAt(file, node, `unknown anchor ${node.source}; if you mean a literal "*", put the value in quotes`);
    return anchors.get(node.source);
  };
  resolve(document.contents);
}
