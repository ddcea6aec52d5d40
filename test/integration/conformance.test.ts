import { describe, test } from "vitest";
import { COST } from "../../src/master/process/index.ts";
import { etcdConformance } from "../conformance/etcd/suite.ts";
import { connect, has, startRealEtcd } from "../kit/etcd.ts";
import { TestCluster } from "../kit/masters.ts";
import { notInstalled } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

/** The same sentences over sockets: our processes, and etcd itself, which is right where the two differ. */

async function masters(count: number) {
  const cluster = await TestCluster.start(count, { bcryptCost: COST.min });
  const store = await connect(cluster.masters.map((m) => m.endpoint));
  return {
    ...store,
    close: async () => {
      await store.close();
      await cluster.stop();
    },
  };
}

/** Most of a store's time is waiting for leases. Its own cases stay in order, because they count its revisions. */
function sideBySide(...args: Parameters<typeof etcdConformance>): void {
  describe.concurrent("beside the others", () => {
    describe("in order", { concurrent: false }, () => etcdConformance(...args));
  });
}

sideBySide("one master process", () => masters(1));
sideBySide("three master processes", () => masters(3));

const endpoint = process.env["ETCD_ENDPOINT"];
if (endpoint !== undefined) {
  sideBySide(`the etcd at ${endpoint}`, () => connect(endpoint.split(",")));
} else if (has("etcd")) {
  sideBySide("a real etcd", () => startRealEtcd());
} else {
  describe("etcd: a real etcd", () => {
    test.skipIf(lacks(notInstalled("etcd")))("the suite");
  });
}
