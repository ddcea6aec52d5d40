import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { LATEST_RELEASE, PREVIOUS_RELEASE } from "../../../src/kube/meta/index.ts";
import { testImage } from "../../node/containers/machine.ts";
import { missingForNode } from "../node-data.ts";
import type { Seen, Served } from "./clients.ts";
import { ClientsProcess, Place, TODAY } from "./place.ts";
import { buildPreviousRelease } from "./previous-release.ts";

export interface UpgradeOptions {
  /** Between two puts. */
  readonly everyMs: number;
  /** There and back once, and again until then. */
  readonly durationMs: number;
}
export interface UpgradeReport extends Seen {
  /** State of the pod that ran all the time: at the beginning, and after each step. All must be the same. */
  readonly pod: readonly string[];
  /** What the previous release served, what this one served before `finish-upgrade`, and what after it. */
  readonly served: readonly [previous: Served, unfinished: Served, finished: Served];
}

/** Three masters, a node and clients go from the previous release to this one, and back. Then they go there for good. */
export async function runUpgrade({ everyMs, durationMs }: UpgradeOptions): Promise<UpgradeReport> {
  const from = buildPreviousRelease();
  // Otherwise the pods are on hollow nodes.
  const runsContainers = missingForNode() === undefined;
  const place = new Place({ isMachine: runsContainers });
  const restart = (program: string, masters: readonly string[]) => place.trimast(program, "restart", "--rolling", ...masters);
  try {
    await place.trimast(from.program, "up", "--detach", "--ports", "auto", ...nodeFlags(place, runsContainers));
    const clients = new ClientsProcess(place, everyMs);
    const pod = [await clients.atWork()];
    const previous = await clients.served(PREVIOUS_RELEASE.minor);
    const end = performance.now() + durationMs;
    do {
      await restart(TODAY, []);
      pod.push(await clients.podState());
      await restart(from.program, ["m1", "m2", "m3"]);
      pod.push(await clients.podState());
    } while (performance.now() < end);
    await restart(TODAY, []);
    const unfinished = await clients.served(PREVIOUS_RELEASE.minor);
    await place.trimast(TODAY, "finish-upgrade", "--yes");
    const finished = await clients.served(LATEST_RELEASE.minor);
    pod.push(await clients.podState());
    return { ...(await clients.stop()), pod, served: [previous, unfinished, finished] };
  } finally {
    await place.remove();
  }
}

function nodeFlags({ directory }: Place, runsContainers: boolean): readonly string[] {
  if (!runsContainers) return ["--nodes", "1"];
  const image = join(directory, "image.tar");
  writeFileSync(image, testImage());
  return ["--runtime", "containers", "--images", image];
}

export const isGoodUpgrade = ({ wrong, late, pod }: UpgradeReport): boolean => wrong.length + late.length === 0 && new Set(pod).size === 1;

export const upgradeText = ({ puts, failed, pauseMs, objects, pod, wrong, late }: UpgradeReport): string =>
  [
    `${puts} puts, ${failed.length} failed (${[...new Set(failed)].join("; ")}), longest pause ${pauseMs} ms; ${objects} objects of the API lived`,
    ...(new Set(pod).size === 1 ? [] : [`WRONG  the pod did not go on: ${pod.join(" ")}`]),
    ...wrong.map((why) => `WRONG  ${why}`),
    ...late.map((why) => `LATE   ${why}`),
  ].join("\n");
