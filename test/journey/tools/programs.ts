import { readFileSync } from "node:fs";
import { join } from "node:path";

/** Returns a program of the guide, as a reader would copy it. */
function readExample(root: string, page: string, title: string): string {
  const [, rest] = readFileSync(join(root, "docs/guide", page), "utf8").split(`\`\`\`js title="${title}"\n`);
  if (rest === undefined) throw new Error(`${page} has no program ${title}`);
  return rest.slice(0, rest.indexOf("```"));
}

function replaceOnce(code: string, from: string, to: string): string {
  if (!code.includes(from)) throw new Error(`the program no longer contains ${from}`);
  return code.replace(from, to);
}

const NODE_TEST = 'import { test } from "node:test";';
const toCommonJs = (code: string): string => code.replace(/^import (.+) from (".+");$/gm, "const $1 = require($2);");

const withFakeTimers = (imports: string, enable: string): string => `${imports}
import assert from "node:assert/strict";
import { open } from "trimast/kv";
import { RESOURCES, startCluster } from "trimast/testing";

test("clusters and stores run under fake timers", async () => {
  const earlier = await startCluster({ masters: 3 });
  ${enable};
  let hasFired = false;
  setTimeout(() => (hasFired = true), 1);
  for (const cluster of [earlier, await startCluster({ masters: 3 }), await startCluster({ masters: 3, time: "virtual" })]) {
    await cluster.kill("leader");
    await cluster.client.resource(RESOURCES.configMaps, "default").create({ metadata: { name: "a" } });
    await cluster.stop();
  }
  const store = await open();
  await store.put("a", "1");
  await store.close();
  assert.equal(hasFired, false);
});`;

const FAKED_BEFORE_IMPORT = `require("node:test").mock.timers.enable();
require("node:module").syncBuiltinESMExports();
import("trimast/testing").then(({ startCluster }) => startCluster());`;

const SOCKETS_WITH_FAKE_TIMERS = `import { mock } from "node:test";
import { connect } from "trimast/kv";
import { fromKubeconfig, httpsTransport, RESOURCES, RestClient, withCluster } from "trimast/testing";

mock.timers.enable();
await withCluster({}, async (cluster) => {
  const transport = httpsTransport(fromKubeconfig((await cluster.https()).kubeconfig, { directory: "." }));
  await new RestClient({ transport, clock: cluster.client.clock, userAgent: "test" }).resource(RESOURCES.namespaces).get("default");
  transport.close();
  connect({ endpoints: [await cluster.grpc()] }).close();
});`;

const ONLY_CONNECTS = `import { connect } from "trimast/kv";
const { kv } = connect({ endpoints: process.env.ETCD_ENDPOINTS.split(",") });
kv.put("a", "1").then(() => kv.close()).then(() => console.log("stored"));`;

/** Returns the files of a user's project by their names. `root` has the guide. */
export function listPrograms(root: string): Readonly<Record<string, string>> {
  const failover = readExample(root, "tests.md", "failover.test.mjs");
  const withImport = (line: string): string => replaceOnce(failover, NODE_TEST, line);
  return {
    "failover.test.mjs": failover,
    "one-endpoint.test.mjs": replaceOnce(failover, "connect({ endpoints })", "connect({ endpoints: endpoints.slice(0, 1) })"),
    "pause.test.mjs": replaceOnce(failover, "cluster.kill(", "cluster.pause("),
    "partition.test.mjs": replaceOnce(failover, "cluster.kill(", "cluster.partition("),
    "vitest/failover.test.mjs": withImport('import { test } from "vitest";'),
    "jest/failover.test.cjs": toCommonJs(withImport("")),
    "jest-modules/failover.test.mjs": withImport(""),
    "commonjs.test.cjs": toCommonJs(failover),
    "timers.test.mjs": withFakeTimers('import { mock, test } from "node:test";', "mock.timers.enable()"),
    "vitest/timers.test.mjs": withFakeTimers('import { test, vi } from "vitest";', "vi.useFakeTimers()"),
    "jest/timers.test.cjs": toCommonJs(withFakeTimers("", "jest.useFakeTimers()")),
    "faked-before-import.cjs": FAKED_BEFORE_IMPORT,
    "sockets.mjs": SOCKETS_WITH_FAKE_TIMERS,
    "only-connects.mjs": ONLY_CONNECTS,
    "put.mjs": readExample(root, "clients.md", "put.mjs"),
  };
}
