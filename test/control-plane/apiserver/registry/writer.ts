import type { Writer } from "../../../../src/control-plane/apiserver/registry/index.ts";

/** A user whose objects have the time 0. */
export const writer: Writer = {
  user: { name: "u", uid: "", groups: [], extra: new Map() },
  fieldManager: "test",
  dryRun: false,
  nowMs: 0,
  warn: () => {},
};
