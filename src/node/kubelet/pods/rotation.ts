import { rename, stat } from "node:fs/promises";
import { LOG_BYTES_MAX, olderLogs } from "../logs/index.ts";
import type { NodeContext } from "./context.ts";
import type { NodePods } from "./pods.ts";

/** Moves logs away that have grown too large. Some older files are kept beside each. */
export async function rotateLogs({ cri }: Pick<NodeContext, "cri">, pods: NodePods): Promise<void> {
  for (const { runs, logPath } of pods.measured()) {
    for (const [name, run] of runs) {
      if (run.state !== "running") continue;
      const path = logPath(run, name);
      const size = await stat(path).then(
        (found) => found.size,
        () => 0,
      );
      if (size <= LOG_BYTES_MAX) continue;
      await moveOn([path, ...olderLogs(path)]);
      await cri.reopenContainerLog(run.id);
    }
  }
}

/** Each file takes the next one's name, the oldest first. */
async function moveOn(places: readonly string[]): Promise<void> {
  for (let i = places.length - 1; i > 0; i--)
    await rename(places[i - 1] as string, places[i] as string).catch((error: NodeJS.ErrnoException) => {
      if (error.code !== "ENOENT") throw error;
    });
}
