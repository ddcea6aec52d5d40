import type { Cluster } from "./cluster.ts";
import { MAX_NODE_SCORE } from "./limits.ts";
import type { NodeInfo } from "./node-info.ts";
import type { PodInfo } from "./pod-info.ts";
import { nodesAt, slotsOf } from "./search.ts";
import type { CycleOptions, CyclePlugin, WeightedPlugin } from "./types.ts";

/** What one plugin gave the nodes, weighted; in the order of the nodes. */
interface PluginScores {
  readonly plugin: string;
  readonly scores: readonly number[];
}
export function scoresOf(
  pod: PodInfo,
  cluster: Cluster,
  nodes: readonly NodeInfo[],
  plugins: readonly WeightedPlugin[],
): readonly PluginScores[] {
  const all: PluginScores[] = [];
  const slots = slotsOf(nodes);
  const scores = new Float64Array(nodes.length);
  for (const { plugin, weight } of plugins)
    if (weight !== 0 && score(plugin, pod, cluster, slots, scores))
      all.push({ plugin: plugin.name, scores: Array.from(scores, (s) => s * weight) });
  return all;
}
/** Writes the scores to `into`; returns false if the plugin does not apply to the pod. */
function score(plugin: CyclePlugin, pod: PodInfo, cluster: Cluster, slots: Int32Array, into: Float64Array): boolean {
  if (plugin.scoreAll) return plugin.scoreAll(pod, cluster, slots, into.fill(0));
  if (plugin.startScore === undefined) return false;
  const nodes = nodesAt(cluster, slots);
  const stage = plugin.startScore(pod, cluster, nodes);
  if (stage === undefined) return false;
  const scores = nodes.map((node) => stage.score(node));
  stage.normalize?.(scores);
  into.set(scores);
  return true;
}

/** Plugins whose scores depend only on the node's row, with their rules; and all others. */
interface Scorers {
  readonly rule: string;
  readonly byRow: readonly WeightedPlugin[];
  readonly others: readonly WeightedPlugin[];
}
const scorers = new WeakMap<readonly WeightedPlugin[], Scorers>();
function scorersOf(plugins: readonly WeightedPlugin[]): Scorers {
  const known = scorers.get(plugins);
  if (known !== undefined) return known;
  const weighing = plugins.filter(({ weight }) => weight !== 0);
  const byRow = weighing.filter(({ plugin }) => plugin.rowRule !== undefined);
  const rule = byRow.map(({ plugin, weight }) => `${weight} ${plugin.rowRule}`).join();
  const made = { rule, byRow, others: weighing.filter((p) => !byRow.includes(p)) };
  scorers.set(plugins, made);
  return made;
}

function addScores(plugins: readonly WeightedPlugin[], pod: PodInfo, cluster: Cluster, slots: Int32Array, total: Float64Array): void {
  const scores = cluster.scratch.numbers(1, slots.length);
  for (const { plugin, weight } of plugins) {
    if (!score(plugin, pod, cluster, slots, scores)) continue;
    for (let i = 0; i < total.length; i++) total[i] = (total[i] as number) + weight * (scores[i] as number);
  }
}
/** The same for plugins that score by table rows. Their sum is cached, so only changed nodes are scored again. */
function addRemembered({ rule, byRow }: Scorers, pod: PodInfo, cluster: Cluster, slots: Int32Array, total: Float64Array): void {
  const { actual, nonZeroMilliCpu, nonZeroMemory } = pod.requests;
  const asked = `${actual.milliCpu} ${actual.memory} ${actual.ephemeralStorage} ${nonZeroMilliCpu} ${nonZeroMemory}`;
  const known = cluster.table.answers(`${asked} ${rule}`);
  const unknown: number[] = [];
  for (let i = 0; i < slots.length; i++) {
    const answer = known[slots[i] as number] as number;
    if (Number.isNaN(answer)) unknown.push(i);
    else total[i] = (total[i] as number) + answer;
  }
  if (unknown.length === 0) return;
  const changed = Int32Array.from(unknown, (i) => slots[i] as number);
  const fresh = new Float64Array(changed.length);
  addScores(byRow, pod, cluster, changed, fresh);
  for (const [i, at] of unknown.entries()) {
    known[changed[i] as number] = fresh[i] as number;
    total[at] = (total[at] as number) + (fresh[i] as number);
  }
}

/** The second half of a cycle: returns the node with the highest score. `more`: scores from extenders, by name. */
export function choose(
  pod: PodInfo,
  cluster: Cluster,
  slots: Int32Array,
  options: CycleOptions,
  more?: ReadonlyMap<string, number>,
): NodeInfo {
  const { table, scratch } = cluster;
  const total = scratch.numbers(0, slots.length);
  if (slots.length > 1) {
    if (more) for (let i = 0; i < total.length; i++) total[i] = more.get(table.at(slots[i] as number)?.name ?? "") ?? 0;
    const all = scorersOf(options.plugins);
    // The table has no extended resources, so it would not show their changes.
    if (pod.requests.actual.others.size > 0) addScores(all.byRow, pod, cluster, slots, total);
    else addRemembered(all, pod, cluster, slots, total);
    addScores(all.others, pod, cluster, slots, total);
  }
  return table.at(slots[highest(total, options.below)] as number) as NodeInfo;
}
/** Each of several equals with the same chance. */
function highest(total: Float64Array, below: (bound: number) => number): number {
  let most = Number.NEGATIVE_INFINITY;
  let equals = 0;
  for (let i = 0; i < total.length; i++) {
    const score = total[i] as number;
    if (score > most) {
      most = score;
      equals = 1;
    } else if (score === most) equals++;
  }
  let before = equals > 1 ? below(equals) : 0;
  for (let i = total.length - 1; i > 0; i--) if (total[i] === most && before-- === 0) return i;
  return 0;
}

/** The greatest becomes 100; `reverse`: the least does. As most scoring plugins do it. */
export function normalize(scores: Float64Array, reverse: boolean): void {
  let max = 0;
  for (const s of scores) if (s > max) max = s;
  for (let i = 0; i < scores.length; i++) {
    const share = max === 0 ? 0 : Math.trunc((MAX_NODE_SCORE * (scores[i] as number)) / max);
    scores[i] = reverse ? MAX_NODE_SCORE - share : share;
  }
}
