import { expect, test } from "vitest";
import { holds } from "../../src/cli/status/wait.ts";
import type { ClusterView } from "../../src/cluster/members/index.ts";
import { defaultClusterSpec } from "../../src/cluster/settings/index.ts";

test.each([
  ["ready", [], true],
  ["ready", ["m2"], false],
  ["unreachable", [], false],
] as const)("with a shared address that is %s, and the unready APIs %j, ready is %s", (state, unreadyMasters, isReady) => {
  const view: ClusterView = {
    file: { formatVersion: 1, spec: defaultClusterSpec(3), origin: "a test", masters: [] },
    members: [],
    quorum: { members: 3, up: 3, canLose: 1, leader: "m1", term: 2 },
    api: { url: "https://127.0.0.1:6443", state, unreadyMasters, silentMasters: [] },
  };
  expect([holds("ready", view), holds("leader", view)]).toEqual([isReady, true]);
});
