import { dirname } from "node:path";
import type { Json } from "../../kube/meta/index.ts";
import { parseStrictYaml } from "../../kube/schema/index.ts";
import { pushAll } from "../../lib/base/index.ts";
import { BUILTIN_ARGS, type BuiltinArgs, DEFAULT_BUILTIN_ARGS } from "./builtin-args.ts";
import { notesOn, SchedulerConfigError, Section } from "./config-read.ts";
import { type CycleOptions, type CyclePlugin, DEFAULT_PLUGINS, type WeightedPlugin } from "./cycle/index.ts";
import { EXTENDER_KEYS, type ExtenderSettings, extenderSettings } from "./extender-settings.ts";
import { FACTORIES, FIT, fitPlugin } from "./plugin-args.ts";

/** What depends on the profile. */
export interface Profile extends BuiltinArgs, Pick<CycleOptions, "plugins" | "percentageOfNodes"> {
  /** Whether preemption is enabled. */
  readonly preempts: boolean;
}
export interface Profiles {
  /** The profile for a pod's spec.schedulerName; undefined if another scheduler is responsible. */
  of(schedulerName: string | undefined): Profile | undefined;
  readonly backoff: { readonly backoffInitialMs?: number; readonly backoffMaxMs?: number };
  readonly extenders: readonly ExtenderSettings[];
  /** One sentence for each setting that has no effect here, and why. */
  readonly notes: readonly string[];
}

export const DEFAULT_SCHEDULER = "default-scheduler";
const DEFAULT_PROFILE: Profile = { ...DEFAULT_BUILTIN_ARGS, plugins: DEFAULT_PLUGINS, percentageOfNodes: 0, preempts: true };
export const DEFAULT_PROFILES: Profiles = {
  of: (name) => (name === DEFAULT_SCHEDULER ? DEFAULT_PROFILE : undefined),
  backoff: {},
  extenders: [],
  notes: [],
};

const API_VERSION = "kubescheduler.config.k8s.io/v1";
const TOP = [
  ...["apiVersion", "kind", "parallelism", "leaderElection", "clientConnection", "enableProfiling", "enableContentionProfiling"],
  ...["percentageOfNodesToScore", "podInitialBackoffSeconds", "podMaxBackoffSeconds", "profiles", "extenders", "delayCacheUntilActive"],
];
/** Keys of `TOP` that configure kube-scheduler's process, not its decisions. */
const PROCESS_KEYS: Readonly<Record<string, string>> = {
  parallelism: "a scheduling cycle runs on one thread",
  leaderElection: "the masters elect the scheduler, with leases of their own length",
  clientConnection: "the scheduler runs within a master and needs no kubeconfig",
  enableProfiling: "masters have profiles of their own",
  enableContentionProfiling: "masters have profiles of their own",
  delayCacheUntilActive: "a standby always watches, so that it can take over at once",
};
const POINTS = ["filter", "preFilter", "score", "preScore", "postFilter", "multiPoint"] as const;
/** Extension points that exist in kube-scheduler; our plugins do their work in one of the above. */
const OTHER_POINTS = ["preEnqueue", "queueSort", "reserve", "permit", "preBind", "bind", "postBind"] as const;
/** kube-scheduler runs these extension points only for PodGroups. */
const POD_GROUP_POINTS = ["placementGenerate", "placementScore", "podGroupPostFilter"] as const;
const OTHER_POINTS_WHY = Object.fromEntries([
  ...OTHER_POINTS.map((point) => [point, "the built-in plugins always run there, and no others"] as const),
  ...POD_GROUP_POINTS.map((point) => [point, "PodGroups are not served (feature gate GenericWorkload)"] as const),
]);

/** KubeSchedulerConfiguration v1 as YAML or JSON. `own`: plugins of the embedding program, by name. Throws SchedulerConfigError. */
export function parseSchedulerConfig(text: string, file: string, own: readonly CyclePlugin[] = []): Profiles {
  let value: Json;
  try {
    value = parseStrictYaml(text);
  } catch (error) {
    throw new SchedulerConfigError(`${file}: ${(error as Error).message}`);
  }
  const top = new Section(value, file, TOP);
  if (top.text("apiVersion") !== API_VERSION || top.text("kind") !== "KubeSchedulerConfiguration")
    throw new SchedulerConfigError(`${file}: write apiVersion: ${API_VERSION} and kind: KubeSchedulerConfiguration`);
  const percentage = top.number("percentageOfNodesToScore", 0, 100) ?? 0;
  const notes = [...notesOn(top, PROCESS_KEYS)];
  const extenders = top.sections("extenders", EXTENDER_KEYS).map((section) => extenderSettings(section, dirname(file)));
  const common = { percentage, own, notes, ignored: extenders.flatMap((e) => e.ignoredResources ?? []) };
  const profiles = new Map<string, Profile>();
  for (const section of top.sections("profiles", ["schedulerName", "percentageOfNodesToScore", "plugins", "pluginConfig"])) {
    const name = section.text("schedulerName") ?? DEFAULT_SCHEDULER;
    if (profiles.has(name)) throw new SchedulerConfigError(`${section.path}.schedulerName: ${name} has a profile already`);
    profiles.set(name, profileOf(section, common));
  }
  if (profiles.size === 0) profiles.set(DEFAULT_SCHEDULER, profileOf(new Section({}, file, []), common));
  const initial = top.number("podInitialBackoffSeconds", 1, 86_400);
  const longest = top.number("podMaxBackoffSeconds", 1, 86_400);
  if ((longest ?? Number.POSITIVE_INFINITY) < (initial ?? 1))
    throw new SchedulerConfigError(`${file}.podMaxBackoffSeconds: must not be less than podInitialBackoffSeconds`);
  return {
    of: (name) => profiles.get(name ?? ""),
    backoff: {
      ...(initial === undefined ? {} : { backoffInitialMs: initial * 1_000 }),
      ...(longest === undefined ? {} : { backoffMaxMs: longest * 1_000 }),
    },
    extenders,
    notes,
  };
}

interface Common {
  readonly percentage: number;
  readonly own: readonly CyclePlugin[];
  /** Resources that extenders account for, not the scheduler. */
  readonly ignored: readonly string[];
  readonly notes: string[];
}
function profileOf(section: Section, common: Common): Profile {
  const { percentage, own, notes } = common;
  const configured = configuredPlugins(section, common);
  const plugins = section.section("plugins", [...POINTS, ...OTHER_POINTS, ...POD_GROUP_POINTS]);
  let list: readonly WeightedPlugin[] = DEFAULT_PLUGINS.map((w) => ({ ...w, plugin: configured.plugins.get(w.plugin.name) ?? w.plugin }));
  if (plugins !== undefined) pushAll(notes, notesOn(plugins, OTHER_POINTS_WHY));
  let preempts = true;
  for (const point of ["multiPoint", "preFilter", "filter", "preScore", "score", "postFilter"] as const) {
    const set = plugins?.section(point, ["enabled", "disabled"]);
    if (set === undefined) continue;
    const off = namesOf(set, "disabled");
    if (point === "postFilter" || point === "multiPoint") {
      if (off.has("*") || off.has(PREEMPTION)) preempts = false;
      if (namesOf(set, "enabled").has(PREEMPTION)) preempts = true;
    }
    list = withSet(list, point, set, { off, own });
  }
  const percentageOfNodes = section.number("percentageOfNodesToScore", 0, 100) ?? percentage;
  return { ...DEFAULT_BUILTIN_ARGS, ...configured.builtin, plugins: list, percentageOfNodes, preempts };
}

interface ConfiguredPlugins {
  readonly plugins: ReadonlyMap<string, CyclePlugin>;
  readonly builtin: Partial<BuiltinArgs>;
}
function configuredPlugins(section: Section, { ignored, notes }: Common): ConfiguredPlugins {
  const plugins = new Map<string, CyclePlugin>();
  if (ignored.length > 0) plugins.set(FIT, fitPlugin({}, "", ignored));
  let builtin: Partial<BuiltinArgs> = {};
  const seen = new Set<string>();
  for (const config of section.sections("pluginConfig", ["name", "args"])) {
    const name = config.text("name") ?? "";
    if (seen.has(name)) throw new SchedulerConfigError(`${config.path}.name: ${name} has arguments already`);
    seen.add(name);
    const [factory, read] = [FACTORIES.get(name), BUILTIN_ARGS.get(name)];
    const args: Json = config.get("args") ?? {};
    const path = `${config.path}.args`;
    if (factory !== undefined) plugins.set(name, factory(args, path, ignored));
    if (read !== undefined) builtin = { ...builtin, ...read(args, path, notes) };
    if (factory === undefined && read === undefined) {
      const known = [...new Set([...FACTORIES.keys(), ...BUILTIN_ARGS.keys()])].join(", ");
      throw new SchedulerConfigError(`${config.path}.name: ${name} takes no arguments; ${known} do`);
    }
  }
  return { plugins, builtin };
}

type Point = (typeof POINTS)[number];
function namesOf(set: Section, key: string): ReadonlySet<string> {
  return new Set(set.sections(key, ["name", "weight"]).map((s) => s.text("name") ?? ""));
}
/** Enables or disables a plugin at some extension points, or at all of them. */
function withSet(
  list: readonly WeightedPlugin[],
  point: Point,
  set: Section,
  { off, own }: { readonly off: ReadonlySet<string>; readonly own: readonly CyclePlugin[] },
): readonly WeightedPlugin[] {
  const isOff = (name: string): boolean => off.has("*") || off.has(name);
  let next = list.flatMap((w): WeightedPlugin[] => {
    if (!isOff(w.plugin.name)) return [w];
    if (point === "multiPoint") return [];
    return point === "score" || point === "preScore" ? [{ ...w, weight: 0 }] : point === "postFilter" ? [w] : [withoutFilter(w)];
  });
  for (const enabled of set.sections("enabled", ["name", "weight"])) {
    const name = enabled.text("name") ?? "";
    const weight = enabled.number("weight", 0, 2 ** 31 - 1);
    const there = next.find((w) => w.plugin.name === name);
    const known = list.find((w) => w.plugin.name === name) ?? DEFAULT_PLUGINS.find((w) => w.plugin.name === name) ?? ownPlugin(own, name);
    if (known === undefined && !BESIDE.has(name)) throw new SchedulerConfigError(`${enabled.path}.name: there is no plugin ${name}`);
    if (known === undefined) continue;
    const changed: WeightedPlugin = { plugin: (there ?? known).plugin, weight: weight || there?.weight || known.weight };
    next = there ? next.map((w) => (w === there ? changed : w)) : [...next, changed];
  }
  return next;
}
const withoutFilter = ({ plugin, weight }: WeightedPlugin): WeightedPlugin => ({
  weight,
  plugin: {
    name: plugin.name,
    ...(plugin.startScore ? { startScore: plugin.startScore } : {}),
    ...(plugin.scoreAll ? { scoreAll: plugin.scoreAll } : {}),
  },
});
const ownPlugin = (own: readonly CyclePlugin[], name: string): WeightedPlugin | undefined => {
  const plugin = own.find((p) => p.name === name);
  return plugin && { plugin, weight: plugin.startScore || plugin.scoreAll ? 1 : 0 };
};
const PREEMPTION = "DefaultPreemption";
/** Plugins of kube-scheduler whose function is built into this scheduler. */
const BESIDE: ReadonlySet<string> = new Set(["SchedulingGates", "PrioritySort", PREEMPTION, "DefaultBinder", "DynamicResources"]);
