import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { testImage } from "../../node/containers/machine.js";
import type { Seen } from "./clients.js";
import { ClientsProcess, Place, TODAY } from "./place.js";

export interface Release {
  readonly version: string;
  /** Its command line. */
  readonly program: string;
  /** Else its pods are on hollow nodes. */
  readonly runsContainers: boolean;
}
export interface UpgradeOptions {
  /** Up to three, the newest last. It starts the cluster; the others take masters from it. */
  readonly from: readonly Release[];
  /** Between two puts. */
  readonly everyMs: number;
  /** There and back once, and again until then. */
  readonly durationMs: number;
  /** All masters go back, or one for each release. */
  readonly allGoBack: boolean;
}
export interface UpgradeReport extends Seen {
  /** State of the pod that ran all the time: at the beginning, and after each step. All must be the same. */
  readonly pod: readonly string[];
}
const MASTERS = ["m1", "m2", "m3"];

/** Three masters, a node and clients go from earlier releases to this one, and back. */
export async function runUpgrade({ from, everyMs, durationMs, allGoBack }: UpgradeOptions): Promise<UpgradeReport> {
  const newest = from.at(-1);
  const place = new Place({ isMachine: newest?.runsContainers === true });
  const shares = from.map(({ program }, i) => ({ program, masters: MASTERS.filter((_, m) => m % from.length === from.length - 1 - i) }));
  const restart = (program: string, masters: readonly string[]) => place.trimast(program, "restart", "--rolling", ...masters);
  try {
    await place.trimast(newest?.program ?? TODAY, "up", "--detach", "--ports", "auto", ...nodeFlags(place, newest));
    for (const { program, masters } of shares) if (program !== newest?.program) await restart(program, masters);
    const clients = new ClientsProcess(place, everyMs);
    const pod = [await clients.atWork()];
    const end = performance.now() + durationMs;
    do {
      await restart(TODAY, []);
      pod.push(await clients.podState());
      for (const { program, masters } of shares) await restart(program, allGoBack ? masters : masters.slice(0, 1));
      pod.push(await clients.podState());
    } while (performance.now() < end);
    return { ...(await clients.stop()), pod };
  } finally {
    await place.remove();
  }
}

function nodeFlags({ directory }: Place, release: Release | undefined): readonly string[] {
  if (release?.runsContainers !== true) return ["--nodes", "1"];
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
