// A stage is a user's YAML rule for how simulated pods change state, as in KWOK. Releases up to 0.3.0 parsed stages by
// other rules, and data directories and backups still hold files that they accepted, so this module keeps the old
// parser as a fallback.
import { isObject, type Json, type JsonObject } from "../../../kube/meta/index.js";
import { parseEarlierYaml } from "../../../kube/schema/index.js";
import { STAGES_MAX } from "./limits.js";
import { type Next, POD_STATES, type Stage } from "./stages.js";
import { API_VERSION, EXIT_CODE_MAX, NEXT_KINDS, parseStages } from "./stages-file.js";

export interface StoredStages {
  readonly stages: readonly Stage[];
  /** This is absent if all releases interpret the stages in the same way. */
  readonly warning?: string;
}

/**
 * Parses stages that an earlier release stored, which users cannot correct. That release is unknown, so the current rules, which are also
 * those of 0.4.0, are tried first. Throws StageError if no release could parse them.
 */
export function parseStoredStages(text: string, file: string): StoredStages {
  const legacyStages = parseLegacyStages(text);
  try {
    const stages = parseStages(text, file);
    if (legacyStages === undefined || canonicalJson(legacyStages) === canonicalJson(stages)) return { stages };
    return { stages, warning: `${file} is read as by release 0.4.0; earlier ones took yes and on for true, and notReady only as a list` };
  } catch (error) {
    if (legacyStages === undefined) throw error;
    return { stages: legacyStages, warning: `${(error as Error).message}. The stored text is read as by release 0.3.0` };
  }
}

/** The two readers round durations differently. */
const canonicalJson = (stages: readonly Stage[]): string =>
  JSON.stringify(stages, (key, value: unknown) => {
    if (key === "delayMs") return Math.round(Number(value));
    return isObject(value as Json) ? Object.fromEntries(Object.entries(value as JsonObject).sort()) : value;
  });

/** Returns undefined if releases up to 0.3.0 rejected the text. Their error is dropped, because the current parser reports its own. */
function parseLegacyStages(text: string): readonly Stage[] | undefined {
  const documents = text.split(/^---\s*$/m).filter((part) => part.trim() !== "");
  try {
    return documents.length > STAGES_MAX ? undefined : documents.map((document) => readStage(parseEarlierYaml(document)));
  } catch {
    return undefined;
  }
}
function throwInvalidStage(): never {
  throw new SyntaxError("not a stage of release 0.3.0");
}

function readStage(value: Json): Stage {
  const top = readMapping(value, ["apiVersion", "kind", "metadata", "spec"]);
  if (top["apiVersion"] !== API_VERSION || top["kind"] !== "Stage") throwInvalidStage();
  const spec = readMapping(top["spec"], ["selector", "from", "delay", "next"]);
  return {
    name: String(readMapping(top["metadata"], ["name"])["name"] ?? ""),
    selector: readSelector(readMapping(spec["selector"] ?? {}, ["matchLabels", "matchAnnotations", "owner", "images"])),
    from: POD_STATES.find((state) => state === (spec["from"] ?? "Pending")) ?? throwInvalidStage(),
    delayMs: readDelayMs(String(spec["delay"] ?? "0s")),
    next: readNext(readMapping(spec["next"], NEXT_KINDS)),
  };
}

function readSelector(selector: JsonObject): Stage["selector"] {
  const readPairs = (key: string): Record<string, string> =>
    Object.fromEntries(Object.entries(readMapping(selector[key] ?? {})).map(([name, value]) => [name, String(value)]));
  const images = selector["images"] ?? [];
  return {
    labels: readPairs("matchLabels"),
    annotations: readPairs("matchAnnotations"),
    owner: String(selector["owner"] ?? ""),
    imagePrefixes: Array.isArray(images) ? images.map(String) : throwInvalidStage(),
  };
}

function readNext(next: JsonObject): Next {
  const [kind, ...others] = NEXT_KINDS.filter((name) => next[name] !== undefined);
  if (kind === undefined || others.length > 0) throwInvalidStage();
  const fields = next[kind] === null || next[kind] === true ? {} : readMapping(next[kind], ["notReady", "reason", "message", "code"]);
  const { notReady, reason, message, code: rawCode } = fields;
  switch (kind) {
    case "running":
      return { kind, notReady: Array.isArray(notReady) ? notReady.map(String) : [] };
    case "waiting":
      return { kind, reason: String(reason ?? "ImagePullBackOff"), message: String(message ?? "") };
    case "exited": {
      const code = Number(rawCode ?? 0);
      if (!Number.isInteger(code) || code < 0 || code > EXIT_CODE_MAX) throwInvalidStage();
      return { kind, code, reason: String(reason ?? (code === 0 ? "Completed" : "Error")) };
    }
    default:
      return { kind };
  }
}

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, s: 1_000, m: 60_000, h: 3_600_000 };
function readDelayMs(delay: string): number {
  const [, count, unit = ""] = /^(\d+(?:\.\d+)?)(ms|s|m|h)$/.exec(delay) ?? [];
  return Number(count) * (UNITS_MS[unit] ?? throwInvalidStage());
}

function readMapping(value: Json | undefined, keys?: readonly string[]): JsonObject {
  return isObject(value) && Object.keys(value).every((key) => keys?.includes(key) !== false) ? value : throwInvalidStage();
}
