// The client of the API that the package ships, used as its documentation shows.
import { setTimeout as sleep } from "node:timers/promises";
import {
  connectCluster,
  createNodeClock,
  createNodeLog,
  createNodeRandom,
  InformerFactory,
  RESOURCES,
} from "../../../src/library/entries/client.ts";
import { LIVE_OBJECTS } from "../writers.ts";
import { type Context, WORK_EVERY_MS } from "./context.ts";

/** An informer does not show its lists. If it had skipped a deletion, its cache would have more objects than the namespace ever has. */
export async function watchWithInformer({ name, scope, progress, harm }: Context): Promise<void> {
  const client = await connectCluster({ userAgent: name });
  const informers = new InformerFactory({
    client,
    clock: createNodeClock(),
    random: createNodeRandom(),
    log: createNodeLog({ level: "error" }),
  });
  const informer = informers.of(RESOURCES.configMaps, { namespace: scope });
  informer.addHandlers({ add: progress, update: progress, delete: progress });
  informers.start();
  for (; ; await sleep(WORK_EVERY_MS)) if (informer.lister.size > LIVE_OBJECTS + 1) harm("skipped");
}

export async function createWithClient({ name, scope, progress }: Context): Promise<void> {
  const configMaps = (await connectCluster({ userAgent: name })).resource(RESOURCES.configMaps, scope);
  for (let job = 0; ; job++, await sleep(WORK_EVERY_MS))
    await configMaps.create({ metadata: { generateName: `job-${job}-` } }).then(progress, () => {});
}
