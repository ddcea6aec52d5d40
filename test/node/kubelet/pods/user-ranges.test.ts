import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import type { Pod } from "../../../../src/kube/api/index.ts";
import { podNamespaces } from "../../../../src/node/kubelet/pods/user-ranges.ts";
import { stored } from "../../../kit/stored.ts";

const root = mkdtempSync(join(tmpdir(), "trimast-ranges-"));
afterAll(() => rmSync(root, { recursive: true }));
const usersOf = (uid: string, hostUsers?: boolean) =>
  podNamespaces(
    root,
    stored<Pod>({ metadata: { name: uid, uid }, spec: { containers: [], ...(hostUsers === undefined ? {} : { hostUsers }) } }),
  ).users;

test("each pod keeps a range of ids that no other has, until its folder goes", () => {
  expect([usersOf("a"), usersOf("a", true)]).toEqual([undefined, undefined]);
  const all = ["a", "b", "c"].map((uid) => usersOf(uid, false)?.uids[0]);
  expect(new Set(all.map((range) => range?.hostId)).size).toBe(3);
  expect(all[0]).toMatchObject({ containerId: 0, length: 65_536 });
  expect(usersOf("b", false)?.uids[0]).toEqual(all[1]);
  rmSync(join(root, "pods/b"), { recursive: true });
  expect(usersOf("d", false)?.uids[0]).toEqual(all[1]);
});
