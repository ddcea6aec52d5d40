// A stage is a user's YAML rule for how simulated pods change state, as in KWOK. Trimast versions up to 0.3.0 parsed
// stages by different rules, and data directories and backups may still contain such files, so this module keeps the old parser
// as a fallback.
import { encodeJson, isObject, type Json, type JsonObject } from "../../../kube/meta/index.ts";
import { parseLegacyYaml } from "../../../kube/schema/index.ts";
import { STAGES_MAX } from "./limits.ts";
import { type Next, POD_STATES, type Stage } from "./stages.ts";
import { API_VERSION, EXIT_CODE_MAX, NEXT_KINDS, parseStages } from "./stages-file.ts";

export interface StoredStages {
  readonly stages: readonly Stage[];
  /** Set if the old and the current parser disagree about the file. */
  readonly warning?: string;
}

/**
 * Parses stages from a data directory or backup, where users cannot easily correct them. The version that stored them
 * is unknown, so the current rules (since 0.4.0) take precedence. Throws StageError if neither parser accepts them.
 */
export function parseStoredStages(text: string, file: string): StoredStages {
  const legacyStages = parseLegacyStages(text);
  try {
    const stages = parseStages(text, file);
    if (legacyStages === undefined || canonicalJson(legacyStages) === canonicalJson(stages)) return { stages };
    return {
      stages,
      warning: `${file} is parsed by the rules of version 0.4.0; earlier versions treated yes and on as true, and accepted notReady only as a list`,
    };
  } catch (error) {
    if (legacyStages === undefined) throw error;
    // Only the old parser accepts the file, so the current parser's error becomes a warning.
    return { stages: legacyStages, warning: `${(error as Error).message}. The stored text is read as by release 0.3.0` };
  }
}

/** Serializes stages for comparison. Durations are rounded, because the two parsers compute them differently. */
const canonicalJson = (stages: readonly Stage[]): string =>
  encodeJson(stages, (key, value: unknown) => {
    if (key === "delayMs") return Math.round(Number(value));
    return isObject(value as Json) ? Object.fromEntries(Object.entries(value as JsonObject).sort()) : value;
  });

/**
 * Parses by the rules up to version 0.3.0. Returns undefined on any error, because the current parser's error is the
 * one to report.
 */
function parseLegacyStages(text: string): readonly Stage[] | undefined {
  const documents = text.split(/^---\s*$/m).filter((part) => part.trim() !== "");
  try {
    return documents.length > STAGES_MAX ? undefined : documents.map((document) => readStage(parseLegacyYaml(document)));
  } catch {
    return undefined;
  }
}
function throwInvalidStage(): never {
  throw new SyntaxError("invalid stage in the 0.3.0 format");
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

function readMapping(value: Json | undefined, allowedKeys?: readonly string[]): JsonObject {
  const isAllowed = (key: string): boolean => allowedKeys === undefined || allowedKeys.includes(key);
  return isObject(value) && Object.keys(value).every(isAllowed) ? value : throwInvalidStage();
}
