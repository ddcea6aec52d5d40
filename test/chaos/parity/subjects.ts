import { assertDefined } from "../../../src/lib/base/index.ts";
import { startCluster } from "../../../src/testing/cluster/index.ts";
import { until } from "../../kit/until.ts";
import { Field } from "../field.ts";

/** Three masters, which are identified by their URLs. */
export interface Subject {
  /** Returns the leader's URL first. */
  listUrls(): Promise<readonly string[]>;
  kill(url: string): Promise<unknown>;
  pause(url: string): Promise<unknown>;
  partition(url: string): Promise<unknown>;
  /** Ends every fault, and starts the killed masters. */
  repair(): Promise<void>;
  stop(): Promise<void>;
}

async function startInMemory(): Promise<Subject> {
  const cluster = await startCluster({ masters: 3, addresses: "per-master" });
  const names = new Map<string, string>();
  for (const master of ["m1", "m2", "m3"]) names.set(await cluster.grpc({ master }), master);
  const find = (url: string) => assertDefined(names.get(url), url);
  const killed: string[] = [];
  return {
    listUrls: async () => (await cluster.grpc()).split(","),
    kill: async (url) => killed.push(await cluster.kill(find(url))),
    pause: (url) => cluster.pause(find(url)),
    partition: (url) => cluster.partition(find(url)),
    repair: async () => {
      for (const name of killed.splice(0)) await cluster.start(name);
      await cluster.heal();
    },
    stop: cluster.stop,
  };
}

async function startProcesses(): Promise<Subject> {
  const field = await Field.start(3, { smallDiskMiB: 0 });
  const find = (url: string) => assertDefined(field.masters[field.endpoints.indexOf(url)], url);
  return {
    listUrls: async () => {
      await field.cluster.ready();
      const leader = await until("there is a leader", () => field.leader());
      return [...new Set([leader.endpoint, ...field.endpoints])];
    },
    kill: (url) => field.kill(find(url)),
    pause: async (url) => field.pause(find(url)),
    partition: (url) => field.cut([find(url)]),
    repair: () => field.healAll(),
    stop: () => field.stop({ keep: false }),
  };
}

export const SUBJECTS = { memory: startInMemory, processes: startProcesses };
