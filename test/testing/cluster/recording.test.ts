import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { fromBytes, readRecording } from "../../../src/dashboard/recording/index.ts";
import { utf8Text } from "../../../src/lib/base/index.ts";
import { RESOURCES, type TestCluster, withCluster } from "../../../src/testing/cluster/index.ts";
import { HAS_MODES } from "../../kit/systems.ts";

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-recordings-"));
});
afterEach(() => {
  delete process.env["TRIMAST_RECORDINGS"];
  rmSync(directory, { recursive: true });
});

const failing = async (c: TestCluster): Promise<void> => {
  await c.client.resource(RESOURCES.configMaps, "default").create({ metadata: { name: "evidence" } });
  expect(1).toBe(2);
};
function recorded(): readonly string[] {
  const [file = ""] = readdirSync(directory);
  const records = [...readRecording(fromBytes(readFileSync(join(directory, file))))];
  return records.flatMap((r) => (r.kind === "change" ? [utf8Text(r.key)] : []));
}

describe("a test that fails", () => {
  test("leaves a recording behind, and its error says where", async () => {
    await expect(withCluster({ recordings: directory }, failing)).rejects.toThrow(`trimast replay ${join(directory, "failed-")}`);
    if (HAS_MODES) expect(readdirSync(directory).map((file) => statSync(join(directory, file)).mode & 0o777)).toEqual([0o600]);
    expect(recorded()).toContain("/registry/configmaps/default/evidence");
  });
  test("does so in virtual time, where the environment says it", async () => {
    process.env["TRIMAST_RECORDINGS"] = directory;
    const run = withCluster({ time: "virtual" }, async (c) => {
      await c.advance("1m");
      await failing(c);
    });
    await expect(run).rejects.toThrow(/^expected 1 to be 2.*\nwhat the cluster did: trimast replay /);
    expect(recorded()).toContain("/registry/configmaps/default/evidence");
  });
  test("leaves none unless it is asked to", async () => {
    await expect(withCluster({}, failing)).rejects.toThrow(/^expected 1 to be 2[^\n]*$/);
    expect(readdirSync(directory)).toEqual([]);
  });
});
test("a test that passes gives its result, and leaves nothing", async () => {
  expect(await withCluster({ recordings: directory }, async () => "fine")).toBe("fine");
  expect(readdirSync(directory)).toEqual([]);
});
