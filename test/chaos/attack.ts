import type { Random } from "../../src/lib/base/index.ts";
import type { Clock } from "../../src/lib/host/index.ts";
import { pause } from "../../src/lib/host/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import type { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";

/** What is done to masters that serve the API, by the verbs that a user has. */
export const API_FAULTS = ["kill leader", "kill one", "kill leader", "kill two", "pause one", "restart"] as const;
export type ApiFault = (typeof API_FAULTS)[number];

export interface AttackOptions {
  readonly durationMs: number;
  /** So many are done on the slowest machine, however long it takes. */
  readonly faultsMin?: number;
  readonly harmMs: number;
  readonly calmMs: number;
  /** Each once in this order, then any of them. */
  readonly faults?: readonly ApiFault[];
  readonly progress: (line: string) => void;
}
const MASTERS = ["m1", "m2", "m3"];

/** The verbs of the command line that an attack uses, on real processes or in the simulator. */
export interface MasterVerbs {
  readonly clock: Clock;
  /** Takes a master's name, or "leader". */
  kill(name: string): Promise<unknown>;
  /** Tries once, and ignores a failure. */
  killAnother(name: string): Promise<unknown>;
  pause(name: string): Promise<unknown>;
  resume(name: string): Promise<unknown>;
  restartRolling(): Promise<unknown>;
  startAll(): Promise<unknown>;
}
export const verbsOf = (api: TestApi): MasterVerbs => ({
  clock: createNodeClock(),
  kill: (name) => insistOn(api, "kill", name),
  killAnother: (name) => api.trimast("kill", name).catch(() => {}),
  pause: (name) => api.trimast("pause", name),
  resume: (name) => api.trimast("resume", name),
  restartRolling: () => insistOn(api, "restart", "--rolling"),
  startAll: () => insistOn(api, "start", "--all"),
});

export const attackMasters = (api: TestApi, options: AttackOptions, random: Random, done: string[]): Promise<void> =>
  attackWith(verbsOf(api), options, random, done);

/** A fault after another, each healed before the next. */
export async function attackWith(masters: MasterVerbs, options: AttackOptions, random: Random, done: string[]): Promise<void> {
  const { durationMs, faultsMin = 0, harmMs, calmMs, faults = API_FAULTS, progress } = options;
  const { clock } = masters;
  const end = clock.monotonicMs() + durationMs;
  for (let i = 0; clock.monotonicMs() < end || i < faultsMin; i++) {
    await pause(clock, calmMs / 2 + random.below(calmMs));
    const fault = faults[i < faults.length ? i : random.below(faults.length)] ?? "kill leader";
    const [one = "m1", two = "m2"] = random.chance(1, 2) ? MASTERS : [...MASTERS].reverse();
    done.push(fault);
    progress(fault);
    if (fault === "kill leader") await masters.kill("leader");
    if (fault === "kill one" || fault === "kill two") await masters.kill(one);
    if (fault === "kill two") await masters.killAnother(two);
    if (fault === "pause one") await masters.pause(one);
    if (fault === "restart") await masters.restartRolling();
    await pause(clock, harmMs / 2 + random.below(harmMs));
    if (fault === "pause one") await masters.resume(one);
    await masters.startAll();
  }
}

const VERB_MS_MAX = 180_000;
/** The verbs are for people, and give up soon: on a busy machine nobody says in time that he leads, or is up again. */
export async function insistOn(api: TestApi, ...verb: readonly string[]): Promise<void> {
  await until(`trimast ${verb.join(" ")}`, () => api.trimast(...verb).then(() => true), VERB_MS_MAX);
}
