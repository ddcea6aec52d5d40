import { expect, test } from "vitest";
import { decideNextAction, type NextAction, type RotationProgress } from "../../../src/master/rotation/index.ts";

const LATE = [{ name: "late" }];
const DONE = { pendingObjects: [], pendingNodes: [] };
type Row = readonly [name: string, progress: Pick<RotationProgress, "kind" | "phase"> & Partial<RotationProgress>, decision: NextAction];
const ROWS: readonly Row[] = [
  [
    "masters come first",
    { kind: "authority", phase: "trust", pendingMasters: LATE, ...DONE },
    { kind: "wait", on: "masters", pending: LATE },
  ],
  ["trusting a key of tokens concerns masters only", { kind: "tokens", phase: "trust" }, { kind: "begin", phase: "sign" }],
  ["Secrets get new tokens", { kind: "tokens", phase: "sign" }, { kind: "updateObjects", objects: "tokenSecrets" }],
  ["nodes wait for Secrets", { kind: "tokens", phase: "sign", pendingObjects: LATE }, { kind: "wait", on: "objects", pending: LATE }],
  ["only real nodes have tokens", { kind: "tokens", phase: "sign", pendingObjects: [] }, { kind: "notifyNodes", nodes: "real" }],
  ["pods get time for their tokens", { kind: "tokens", phase: "sign", ...DONE }, { kind: "waitForGracePeriod" }],
  ["then the old key goes", { kind: "tokens", phase: "sign", ...DONE, isGraceOver: true }, { kind: "begin", phase: "drop" }],
  ["the last phase waits too", { kind: "tokens", phase: "drop", pendingMasters: LATE }, { kind: "wait", on: "masters", pending: LATE }],
  ["tokens end", { kind: "tokens", phase: "drop" }, { kind: "finish" }],
  ["CAs are published", { kind: "authority", phase: "trust" }, { kind: "updateObjects", objects: "bundles" }],
  ["all nodes need CAs", { kind: "authority", phase: "trust", pendingObjects: [] }, { kind: "notifyNodes", nodes: "all" }],
  ["pods get time for the CAs", { kind: "authority", phase: "trust", ...DONE }, { kind: "waitForGracePeriod" }],
  [
    "a node holds the old CA",
    { kind: "authority", phase: "sign", pendingObjects: [], pendingNodes: LATE },
    { kind: "wait", on: "nodes", pending: LATE },
  ],
  ["the old CA goes", { kind: "authority", phase: "sign", ...DONE }, { kind: "begin", phase: "drop" }],
  ["nodes confirm the drop", { kind: "authority", phase: "drop", pendingObjects: [] }, { kind: "notifyNodes", nodes: "all" }],
  ["a pause needs no grace", { kind: "authority", phase: "trust", lastPhaseToRun: "trust", ...DONE }, { kind: "pause" }],
  ["a pause that has passed holds", { kind: "authority", phase: "sign", lastPhaseToRun: "trust", ...DONE }, { kind: "pause" }],
  ["the last phase cannot pause", { kind: "authority", phase: "drop", lastPhaseToRun: "sign", ...DONE }, { kind: "finish" }],
];
test.each(ROWS)("%s", (_name, progress, decision) => {
  expect(decideNextAction({ lastPhaseToRun: "drop", pendingMasters: [], ...progress })).toEqual(decision);
});
