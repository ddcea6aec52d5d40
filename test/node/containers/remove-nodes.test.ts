import { execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { openStoppedImages, removeNodes } from "../../../src/node/containers/index.ts";
import { claimNodeDirectory } from "../../../src/node/process/node-folder.ts";
import { missingRoot } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";

describe.skipIf(lacks(missingRoot()))("the directories of nodes", () => {
  let root: string;
  let node: string;
  beforeEach(() => {
    // With a space, which the kernel writes in another way.
    root = mkdtempSync(join(tmpdir(), "trimast nodes-"));
    node = join(root, "a");
    mkdirSync(join(node, "runtime/images"), { recursive: true });
    writeFileSync(join(node, "runtime/images/file"), "");
  });
  afterEach(() => rmSync(root, { recursive: true, force: true }));

  test("go as a whole, and nothing beside them", async () => {
    mkdirSync(join(root, "notes"));
    expect(await removeNodes(root)).toBe(true);
    expect([existsSync(node), existsSync(join(root, "notes"))]).toEqual([false, true]);
    rmSync(join(root, "notes"), { recursive: true });
    expect(await removeNodes(join(root, "none"))).toBe(true);
  });

  test("go also if the node never started", async () => {
    const failed = join(root, "b");
    claimNodeDirectory(failed);
    expect(await removeNodes(root)).toBe(true);
    expect(existsSync(failed)).toBe(false);
  });

  test("keep files of people", async () => {
    mkdirSync(join(node, "manifests"));
    writeFileSync(join(node, "manifests/pod.yaml"), "");
    expect(await removeNodes(root)).toBe(true);
    expect(readdirSync(node)).toEqual(["manifests"]);
  });

  test("go without the files that are mounted in them", async () => {
    const [machine, volume] = [join(root, "machine"), join(node, "pods")];
    for (const path of [machine, volume]) mkdirSync(path);
    writeFileSync(join(machine, "data"), "");
    execFileSync("mount", ["--bind", machine, volume]);
    expect(existsSync(join(volume, "data"))).toBe(true);
    expect(await removeNodes(root)).toBe(true);
    expect([existsSync(node), existsSync(join(machine, "data"))]).toEqual([false, true]);
  });

  test("stay while a container runs there", async () => {
    const [lower, upper, work, merged] = ["lower", "upper", "work", "merged"].map((name) => join(node, "runtime", name));
    for (const path of [lower, upper, work, merged]) mkdirSync(path as string);
    const options = `lowerdir=${lower},upperdir=${upper},workdir=${work}`;
    execFileSync("mount", ["-t", "overlay", "trimast-test", "-o", options, merged as string]);
    expect(await removeNodes(root)).toBe(false);
    execFileSync("umount", [merged as string]);
    expect(await removeNodes(root)).toBe(true);
  });

  test("stay while a process has the images open", async () => {
    const { close } = await openStoppedImages(join(node, "runtime"));
    expect(await removeNodes(root)).toBe(false);
    close();
    expect(await removeNodes(root)).toBe(true);
    expect(existsSync(root)).toBe(false);
  });
});
