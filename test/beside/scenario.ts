import { parse } from "yaml";
import { parseDuration } from "../../src/cluster/settings/index.ts";
import type { ObjectToSend, Resource } from "../../src/kube/client/index.ts";
import { RESOURCES } from "../../src/testing/cluster/index.ts";
import { METRICS } from "./metrics.ts";

/** An object by its kind and name; a name that ends with "*" stands for all that begin so, and in a scenario "$ns" for the scenario's namespace. */
export interface Target {
  readonly kind: string;
  readonly name: string;
}
export interface NewObject extends ObjectToSend {
  readonly apiVersion: string;
  readonly kind: string;
}
export type Change = readonly [Target, unknown];
type Action =
  /** In the scenario's namespace, if they name no other one. "now+5s" stands for that time, and "uid of KIND/NAME" for the object's uid. */
  | { readonly kind: "create"; readonly objects: readonly NewObject[] }
  /** Merge patches, of the object or of its status as its kubelet or another controller would write it. */
  | { readonly kind: "patch" | "status"; readonly changes: readonly Change[] }
  /** The containers of these pods end with a code. */
  | { readonly kind: "exit"; readonly changes: readonly Change[] }
  | { readonly kind: "delete"; readonly targets: readonly Target[]; readonly propagation: "Orphan" | "Background" | "Foreground" }
  /** As `kubectl drain` asks for it. */
  | { readonly kind: "evict"; readonly targets: readonly Target[] }
  /** The next minute begins. */
  | { readonly kind: "minute" }
  | { readonly kind: "wait" };
/** An action, and the time that passes before the next look. */
export type Step = Action & { readonly forMs: number };

/** The original's answers lie beside the scenarios. */
export const FACTS = ".facts.yaml";

export interface Scenario {
  readonly file: string;
  readonly name: string;
  readonly namespace: string;
  /** Kinds whose objects and events are looked at. */
  readonly look: readonly string[];
  /** What the scheduler says of pods is looked at, too. */
  readonly scheduling: boolean;
  readonly steps: readonly Step[];
  /** Where we differ on purpose: the place, as a comparison names it, and the reason. */
  readonly allowed: Readonly<Record<string, string>>;
}

/** Controllers gather changes for a second or two; beyond, all is said that one change causes. */
const LOOK_AFTER_MS = 4_000;
const ACTIONS = ["create", "patch", "status", "exit", "delete", "evict", "minute", "wait"] as const;
const PROPAGATIONS = ["Orphan", "Background", "Foreground"] as const;

/** The resource of a kind; kinds have one name each, so scenarios need not say the group. */
export function resourceOf(kind: string): Resource {
  const found = [...Object.values(RESOURCES), ...METRICS].find((r) => r.kind === kind);
  if (found === undefined) throw new Error(`${kind} is no kind of the API`);
  return found;
}

interface ScenarioFile {
  readonly look: readonly string[];
  readonly scheduling?: boolean;
  readonly scenarios: Readonly<Record<string, readonly object[]>>;
  readonly differences?: Readonly<Record<string, Scenario["allowed"]>>;
}
/** Reads a file of scenarios: kinds to look at, scenarios by name, and what several of them share as YAML anchors. */
export function parseScenarios(text: string, file: string): readonly Scenario[] {
  // Scenarios share much: no number of aliases is an attack here.
  const top = parse(text, { merge: true, maxAliasCount: -1 }) as ScenarioFile;
  return Object.entries(top.scenarios).map(([name, steps], i) => {
    const namespace = `beside-${file}-${String(i + 1).padStart(2, "0")}`;
    const own = JSON.parse(JSON.stringify(steps).replaceAll("$ns", namespace)) as readonly Record<string, unknown>[];
    const allowed = top.differences?.[name] ?? {};
    return {
      file,
      name,
      namespace,
      look: top.look,
      scheduling: top.scheduling === true,
      allowed,
      steps: own.map((step, at) => stepOf(step, `${file}: ${name}, step ${at + 1}`)),
    };
  });
}

function stepOf(step: Record<string, unknown>, at: string): Step {
  const kind = ACTIONS.find((action) => action in step);
  const unknown = Object.keys(step).find((key) => key !== kind && !["for", "propagation"].includes(key));
  if (kind === undefined || unknown !== undefined) throw new Error(`${at}: write one of ${ACTIONS.join(", ")}, and "for" with a time`);
  const given = step[kind];
  const time = (value: unknown): number => {
    const ms = parseDuration(String(value));
    if (ms === undefined) throw new Error(`${at}: ${String(value)} is no time`);
    return ms;
  };
  const forMs = step["for"] === undefined ? LOOK_AFTER_MS : time(step["for"]);
  const changes = (): readonly Change[] => Object.entries(given as object).map(([target, change]) => [targetOf(target), change]);
  switch (kind) {
    case "create":
      return { kind, objects: [given].flat().map((o) => withVersion(o as NewObject)), forMs };
    case "delete": {
      const propagation = PROPAGATIONS.find((p) => p === (step["propagation"] ?? "Background"));
      if (propagation === undefined) throw new Error(`${at}: propagation is one of ${PROPAGATIONS.join(", ")}`);
      return { kind, targets: [given].flat().map((t) => targetOf(String(t))), propagation, forMs };
    }
    case "evict":
      return { kind, targets: [given].flat().map((t) => targetOf(String(t))), forMs };
    case "wait":
      return { kind, forMs: time(given) };
    case "minute":
      return { kind, forMs };
    default:
      return { kind, changes: changes(), forMs };
  }
}

function targetOf(text: string): Target {
  const [kind = "", name = ""] = text.split("/");
  resourceOf(kind);
  return { kind, name };
}
function withVersion(object: Omit<NewObject, "apiVersion">): NewObject {
  const { group, version } = resourceOf(object.kind);
  return { apiVersion: group === "" ? version : `${group}/${version}`, ...object };
}
