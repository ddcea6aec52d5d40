import { chmodSync, existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { FOLDER_MARK } from "../../../src/lib/host/folders/index.ts";
import { claimNodeDirectory } from "../../../src/node/process/node-folder.ts";
import { HAS_MODES } from "../../kit/systems.ts";

let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "node-folder-"));
});
afterEach(() => rmSync(root, { recursive: true, force: true }));
const write = (...paths: readonly string[]): void => {
  for (const path of paths) {
    mkdirSync(join(root, path.endsWith("/") ? path : dirname(path)), { recursive: true });
    if (!path.endsWith("/")) writeFileSync(join(root, path), "mine\n");
  }
};

describe("a node's folder", () => {
  const cases = [
    { name: "is made", holds: [], isTaken: true },
    {
      name: "may have files of static pods and sockets of drivers",
      holds: ["n1/manifests/a.yaml", "n1/plugins_registry/x.sock"],
      isTaken: true,
    },
    {
      name: "may be that of an earlier release",
      holds: ["n1/device-plugins/", "n1/plugins_registry/", "n1/runtime/images/images.json", "n1/pods/", "n1/logs/", "n1/claims/"],
      isTaken: true,
    },
    { name: "is no folder of photos", holds: ["n1/pods/my-photos/a.jpg", "n1/logs/2026_12_holiday/b.jpg"], isTaken: false },
    { name: "is no kubelet's", holds: ["n1/device-plugins/", "n1/plugins_registry/", "n1/pods/", "n1/config.yaml"], isTaken: false },
  ];
  test.each(cases)("$name", ({ holds, isTaken }) => {
    write(...holds);
    const folder = join(root, "n1");
    if (!isTaken) expect(() => claimNodeDirectory(folder)).toThrow(/holds files that are not a node's: /);
    else claimNodeDirectory(folder);
    expect(existsSync(join(folder, FOLDER_MARK))).toBe(isTaken);
    expect(holds.every((path) => existsSync(join(root, path)))).toBe(true);
  });

  test("is closed to other users of the machine, also that of an earlier release", () => {
    const folder = join(root, "n1");
    for (const before of [undefined, 0o755]) {
      if (before !== undefined) chmodSync(folder, before);
      claimNodeDirectory(folder);
      if (HAS_MODES) expect(statSync(folder).mode & 0o777).toBe(0o700);
    }
  });

  test("stays the node's when people put files there later", () => {
    claimNodeDirectory(join(root, "n1"));
    write("n1/notes.txt");
    expect(() => claimNodeDirectory(join(root, "n1"))).not.toThrow();
    expect([FOLDER_MARK, "notes.txt"].map((name) => existsSync(join(root, "n1", name)))).toEqual([true, true]);
  });
});
