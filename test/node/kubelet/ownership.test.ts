import { chmodSync, chownSync, mkdirSync, mkdtempSync, rmSync, statSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { Pod } from "../../../src/kube/api/index.ts";
import { giveToGroup } from "../../../src/node/kubelet/volumes/ownership.ts";
import { missingRoot } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";

const GROUP = 2000;
// Some people's shells have such a path.
process.env["PATH"] = `./node_modules/.bin:${process.env["PATH"]}`;
const base = mkdtempSync(join(tmpdir(), "ownership-"));
afterAll(() => rmSync(base, { recursive: true }));
const podWith = (fsGroupChangePolicy: string): Pod =>
  ({ spec: { securityContext: { fsGroup: GROUP, fsGroupChangePolicy } } }) as unknown as Pod;

/** A volume with the group and mode of its folder, and files of root below. */
function volumeWith({ gid, mode }: { readonly gid: number; readonly mode: number }): string {
  const volume = mkdtempSync(join(base, "volume-"));
  mkdirSync(join(volume, "a/b"), { recursive: true });
  writeFileSync(join(volume, "a/b/file"), "", { mode: 0o600 });
  writeFileSync(join(base, "outside"), "", { mode: 0o600 });
  symlinkSync(join(base, "outside"), join(volume, "a/link"));
  chownSync(volume, 0, gid);
  chmodSync(volume, mode);
  return volume;
}
const look = (path: string): string => {
  const { gid, mode } = statSync(path);
  return `${gid} ${(mode & 0o7777).toString(8)}`;
};

describe.skipIf(lacks(missingRoot()))("a volume that outlives its pods", () => {
  const cases = [
    { name: "is given to the pod's group", policy: "Always", gid: 0, mode: 0o755, isGiven: true },
    { name: "is given again where that is always done", policy: "Always", gid: GROUP, mode: 0o2775, isGiven: true },
    { name: "is left alone where its folder says that it is done", policy: "OnRootMismatch", gid: GROUP, mode: 0o2775, isGiven: false },
    { name: "is given where the group may not write", policy: "OnRootMismatch", gid: GROUP, mode: 0o2755, isGiven: true },
    { name: "is given where an earlier try did not end", policy: "OnRootMismatch", gid: GROUP, mode: 0o775, isGiven: true },
    { name: "is given where another group had it", policy: "OnRootMismatch", gid: 3000, mode: 0o2775, isGiven: true },
  ];
  test.each(cases)("$name", async ({ policy, isGiven, ...folder }) => {
    const volume = volumeWith(folder);
    await giveToGroup(volume, podWith(policy));
    expect(look(volume)).toBe(`${GROUP} 2775`);
    expect(["a/b", "a/b/file"].map((path) => look(join(volume, path)))).toEqual(
      isGiven ? [`${GROUP} 2775`, `${GROUP} 660`] : [look(join(volume, "a")), "0 600"],
    );
    expect(look(join(base, "outside"))).toBe("0 600");
  });
});
