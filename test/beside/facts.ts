import type { ApiObject } from "../../src/kube/client/index.ts";
import { isObject, type Json, type JsonObject } from "../../src/kube/meta/index.ts";
import type { Event, Observer } from "./observer.ts";
import type { Scenario } from "./scenario.ts";

/** What a look shows that the former one did not: objects as "Kind/name", "gone" where they went, and under "events" what was said. */
export type Look = Readonly<Record<string, Json>>;

/** Parts of spec and of other fields that controllers write. */
const WRITTEN: Readonly<Record<string, readonly string[]>> = {
  Deployment: ["replicas"],
  Job: ["suspend"],
  Namespace: ["finalizers"],
  Node: ["taints", "podCIDR"],
  PersistentVolume: ["claimRef", "persistentVolumeReclaimPolicy"],
  PersistentVolumeClaim: ["volumeName", "resources"],
  ReplicaSet: ["replicas"],
  ReplicationController: ["replicas"],
  StatefulSet: ["replicas"],
};
/** Kinds whose fields lie beside metadata. */
const FLAT: Readonly<Record<string, readonly string[]>> = {
  Endpoints: ["subsets"],
  EndpointSlice: ["addressType", "endpoints", "ports"],
  ControllerRevision: ["revision"],
  ServiceAccount: ["secrets"],
  ConfigMap: ["data"],
  Secret: ["type"],
  ClusterRole: ["rules"],
};
/** What kubelets write of a pod or a node is the same beside both planes. */
const OF_KUBELETS = new Set([
  "PodScheduled",
  "Initialized",
  "ContainersReady",
  "PodReadyToStartContainers",
  "Ready=True ",
  "Ready=False PodFailed",
  "Ready=False PodCompleted",
]);
/** They say what the object's owner says. */
const OF_OWNERS = /^(?:batch\.kubernetes\.io\/)?(?:controller-uid|job-name)$|^topology\.kubernetes\.io\//;
const POD_STATUS = ["phase", "reason", "message", "conditions"];
const NODE_STATUS = ["conditions"];

/** Looks at a scenario's objects on one control plane, and tells what is new. Everything that is chance is masked. */
export class Looker {
  readonly #observer: Observer;
  readonly #scenario: Scenario;
  readonly #startsMs: number[] = [];
  #former: Look = {};
  readonly #said = new Map<string, number>();
  readonly #repeated = new Set<string>();

  constructor(observer: Observer, scenario: Scenario) {
    this.#observer = observer;
    this.#scenario = scenario;
  }
  /** A step begins: times are told from here on, "@2+1s" is a second after the beginning of the second. */
  begin(nowMs: number): void {
    this.#startsMs.push(Math.floor(nowMs / 1_000) * 1_000);
  }

  look(refused?: string): Look {
    const { namespace, look, scheduling } = this.#scenario;
    const mask = this.#masks();
    const views = new Map<string, Json[]>();
    for (const kind of look)
      for (const object of this.#observer.objects(kind, namespace)) {
        const key = mask(`${kind}/${object.metadata.name}`) as string;
        views.set(key, [
          ...(views.get(key) ?? []),
          mask({ ...(viewOf(kind, object) as JsonObject), ...(scheduling && kind === "Pod" ? { placing: placingOf(object) } : {}) }),
        ]);
      }
    const now: Look = Object.fromEntries([...views].sort().map(([key, list]) => [key, gathered(list)]));
    const fresh = Object.entries(now).flatMap(([key, view]) => {
      const news = newsOf(this.#former[key], view);
      return news === undefined ? [] : [[key, news]];
    });
    const gone = Object.keys(this.#former).filter((key) => !(key in now));
    this.#former = now;
    const events = this.#events(mask);
    return {
      ...(refused === undefined ? {} : { refused: mask(refused) }),
      ...Object.fromEntries(fresh),
      ...Object.fromEntries(gone.map((key) => [key, "gone"])),
      ...(events.length > 0 ? { events } : {}),
    };
  }

  /** What was said since the last look, object by object, and in order of each object. */
  #events(mask: Mask): string[] {
    const lines = new Map<string, number>();
    for (const event of this.#observer.events(this.#scenario.namespace)) {
      if (!this.#scenario.look.includes(event.involvedObject.kind) || OF_SCHEDULER.has(event.reason)) continue;
      const count = countOf(event);
      const times = count - (this.#said.get(event.metadata.uid) ?? 0);
      this.#said.set(event.metadata.uid, count);
      if (times <= 0) continue;
      const { kind, name } = event.involvedObject;
      const line = mask(`${kind}/${name} ${event.reason}: ${event.message}`) as string;
      if (!REPEATED.has(event.reason)) lines.set(line, (lines.get(line) ?? 0) + times);
      else if (!this.#repeated.has(line)) lines.set(line, 1);
      this.#repeated.add(line);
    }
    return inOrder([...lines].map(([line, times]) => (times === 1 ? line : `${line} (${times < OFTEN ? times : "many"} times)`)));
  }

  /** Generated names end with "*", hashes are numbered in the order in which they appeared. */
  #masks(): Mask {
    const { namespace } = this.#scenario;
    const uids = new Map<string, string>();
    const hashes = new Map<string, string>();
    for (const { metadata } of this.#observer.seen(namespace)) {
      const { labels = {}, uid } = metadata;
      uids.set(uid, "<uid>");
      for (const label of HASHES) {
        const hash = labels[label]?.split("-").at(-1);
        if (hash !== undefined && !hashes.has(hash)) hashes.set(hash, `#${hashes.size + 1}`);
      }
    }
    const known = [...uids, ...hashes];
    return (value) => {
      let text = JSON.stringify(value);
      for (const [from, to] of known) if (text.includes(from)) text = text.replaceAll(from, to);
      text = text.replaceAll(namespace, "$ns").replaceAll(TIME, (time) => this.#timeOf(time));
      for (const [accident, mask] of ACCIDENTS) text = text.replaceAll(accident, mask);
      return sorted(JSON.parse(text) as Json);
    };
  }
  #timeOf(text: string): string {
    const ms = Date.parse(text);
    const step = this.#startsMs.findLastIndex((startMs) => startMs <= ms);
    const startMs = this.#startsMs[step];
    return startMs === undefined ? "@before" : `@${step + 1}+${Math.floor((ms - startMs) / 1_000)}s`;
  }
}

/** Keys by name, and addresses by what is left of them: no order of either says anything. */
function sorted(value: Json, isSet = false): Json {
  if (Array.isArray(value)) {
    const items = value.map((item) => sorted(item));
    return isSet ? items.sort((a, b) => (JSON.stringify(a) < JSON.stringify(b) ? -1 : 1)) : items;
  }
  if (!isObject(value)) return value;
  const keys = Object.keys(value).sort();
  return Object.fromEntries(keys.map((key) => [key, sorted(value[key] as Json, SETS.has(key))]));
}
const SETS = new Set(["reservedFor", "addresses", "notReadyAddresses", "endpoints", "ports"]);

/** Fields that changed, or all where there was none, or several of the name. */
function newsOf(former: Json | undefined, now: Json): Json | undefined {
  if (JSON.stringify(former) === JSON.stringify(now)) return undefined;
  if (!isObject(former) || !isObject(now)) return now;
  const changed = Object.entries(now).filter(([key, value]) => JSON.stringify(value) !== JSON.stringify(former[key]));
  const gone = Object.keys(former).filter((key) => !(key in now));
  return { ...Object.fromEntries(changed), ...Object.fromEntries(gone.map((key) => [key, null])) };
}

/** Where a pod goes is another room's matter. */
const OF_SCHEDULER = new Set(["Scheduled", "FailedScheduling"]);
type Mask = (value: Json) => Json;
const HASHES = ["pod-template-hash", "controller-revision-hash", "controller.kubernetes.io/hash"];
const TIME = /\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(?:\.\d+)?Z/g;
/** What another cluster, another run or another language says otherwise. */
const ACCIDENTS: readonly (readonly [RegExp, string])[] = [
  [/\b\d{1,3}\.\d{1,3}\.\d{1,3}\.\d{1,3}\b/g, "<ip>"],
  [/\b(node|zone)-(?:\d|[abc])\b/g, "$1-*"],
  [/-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----|\bLS0tLS1[\w+/=]+/g, "<certificate>"],
  [/("resourceVersion":")\d+"/g, '$1"'],
  // Names of attachments are digests of the volume and its node.
  [/\bcsi-[0-9a-f]{64}\b/g, "csi-*"],
  // Jobs of cron jobs are named after their minute.
  [/-\d{8}\b/g, "-<minute>"],
  // What the API adds to generateName.
  [/-[bcdfghjklmnpqrstvwxz2456789]{5}\b/g, "-*"],
  // From the eleventh event of a kind on.
  [/\(combined from similar events\): /g, ""],
  // In no order.
  [/(more than one HPA \(e\.g\. \[)[^\]]*/g, "$1..."],
  // An object as Go prints it.
  [/(selector: )(?:&LabelSelector\{.*?\{\},\}|[\w=]+)/g, "$1..."],
];
const countOf = ({ series, count }: Event): number => series?.count ?? count ?? 1;

/** Said at each of a controller's regular looks: the first time counts. */
const REPEATED = new Set([
  "ExternalProvisioning",
  "FailedBinding",
  "FailedResourceClaimCreation",
  "MultiplePodDisruptionBudgets",
  "ProvisioningFailed",
  "UnmanagedPods",
  "WaitForFirstConsumer",
  "WaitForPodScheduled",
]);
/** From so many times on, the number depends on how busy the machine was. */
const OFTEN = 5;
/** Object by object. What one pass does at a time, such as making pods, has no order. */
function inOrder(lines: readonly string[]): string[] {
  const objectOf = (line: string): string => line.slice(0, line.indexOf(" "));
  const passOf = (line: string | undefined): string | undefined => line?.slice(0, line.indexOf(":"));
  const byObject = [...lines].sort((a, b) => (objectOf(a) < objectOf(b) ? -1 : objectOf(a) > objectOf(b) ? 1 : 0));
  const passes: string[][] = [];
  for (const line of byObject) {
    const last = passes.at(-1);
    if (last !== undefined && passOf(last[0]) === passOf(line)) last.push(line);
    else passes.push([line]);
  }
  return passes.flatMap((pass) => pass.sort());
}

/** Equal ones once, with their number. */
function gathered(views: readonly Json[]): Json {
  const numbers = new Map<string, number>();
  for (const view of views.map((v) => JSON.stringify(v)).sort()) numbers.set(view, (numbers.get(view) ?? 0) + 1);
  const all = [...numbers].map(([text, times]): Json => (times === 1 ? JSON.parse(text) : { times, each: JSON.parse(text) }));
  return all.length === 1 ? (all[0] as Json) : all;
}

function viewOf(kind: string, object: ApiObject): Json {
  const { metadata } = object;
  const rest = object as unknown as { readonly spec?: JsonObject; readonly status?: JsonObject } & JsonObject;
  const status = kind === "Pod" ? pick(rest.status, POD_STATUS) : kind === "Node" ? pick(rest.status, NODE_STATUS) : (rest.status ?? {});
  return withoutEmpty({
    labels: Object.fromEntries(Object.entries(metadata.labels ?? {}).filter(([name]) => !OF_OWNERS.test(name))),
    annotations: { ...metadata.annotations },
    finalizers: [...(metadata.finalizers ?? [])],
    owners: (metadata.ownerReferences ?? []).map(({ kind: owner, name }) => `${owner}/${name}`),
    deleting: metadata.deletionTimestamp === undefined ? null : true,
    ...pick(rest.spec, WRITTEN[kind] ?? []),
    ...pick(rest, FLAT[kind] ?? []),
    keys: kind === "Secret" ? Object.keys((rest["data"] as JsonObject | undefined) ?? {}).sort() : null,
    ...withConditions(status),
  });
}
/** Nodes that scenarios make for themselves are tainted. */
const OF_OTHERS = /^node\(s\) had untolerated taint/;
/** Why the pod has no node. How many nodes there are is chance, since other scenarios have some: each reason counts once. */
function placingOf(pod: ApiObject): Json {
  const { conditions = [] } = (pod as { readonly status?: { readonly conditions?: readonly JsonObject[] } }).status ?? {};
  const { status, reason = "", message = "" } = conditions.find(({ type }) => type === "PodScheduled") ?? {};
  if (status === "True") return "placed";
  const said = `${message}`.split(/ (?=preemption: )/).map((part) => {
    const [head = "", reasons] = part.split(/\d+\/\d+ nodes are available: /);
    if (reasons === undefined) return part;
    const each = reasons.split(/, (?=\d+ )/).map((one) => one.replace(/^\d+ /, "").replace(/\.$/, ""));
    return (
      head +
      [...new Set(each)]
        .filter((one) => !OF_OTHERS.test(one))
        .sort()
        .join(", ")
    );
  });
  return [`${reason}`, ...said];
}
const pick = (from: JsonObject | undefined, keys: readonly string[]): JsonObject =>
  Object.fromEntries(keys.flatMap((key) => (from?.[key] === undefined ? [] : [[key, from[key] as Json]])));
const withoutEmpty = (object: JsonObject): JsonObject =>
  Object.fromEntries(
    Object.entries(object).filter(([, v]) => v !== null && !(typeof v === "object" && Object.keys(v as object).length === 0)),
  );

/** A condition is a line: "Complete=True CompletionsReached: text @3+1s". */
function withConditions(status: JsonObject): JsonObject {
  const { conditions } = status;
  if (!Array.isArray(conditions)) return status;
  const lines = conditions.filter(isObject).flatMap((c) => {
    const { reason, message, lastTransitionTime: at } = c;
    if (OF_KUBELETS.has(`${c["type"]}`) || OF_KUBELETS.has(`${c["type"]}=${c["status"]} ${reason ?? ""}`)) return [];
    const why = [reason, message].filter((text) => text !== undefined && text !== "").join(": ");
    return [[`${c["type"]}=${c["status"]}`, why, at].filter((text) => text !== undefined && text !== "").join(" ")];
  });
  return { ...status, conditions: lines };
}
