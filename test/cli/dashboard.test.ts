import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import type { Out } from "../../src/cli/out.ts";
import { resolveMasterSettings } from "../../src/cli/settings.ts";
import { PLAIN } from "../../src/cli/style.ts";
import { dashboard } from "../../src/cli/verbs/dashboard.ts";
import { type ClusterView, observeMembers } from "../../src/cluster/members/index.ts";
import { prepareCertificates } from "../../src/cluster/pki/index.ts";
import { folderFor } from "../kit/folder.ts";

vi.mock("../../src/cluster/members/observe.ts");

test.each([
  { up: 3, leader: "m1", warnings: [] },
  { up: 1, leader: null, warnings: [expect.stringContaining("only once the quorum is back")] },
])("dashboard prints a link while $up of three masters run without a supervisor", async ({ up, leader, warnings }) => {
  const dataDir = folderFor("trimast-dashboard-");
  const { spec, origin } = await resolveMasterSettings({});
  prepareCertificates(dataDir, spec, spec.masters);
  writeFileSync(join(dataDir, "cluster.json"), JSON.stringify({ formatVersion: 1, spec, origin, masters: [] }));
  vi.mocked(observeMembers).mockResolvedValue({
    quorum: { members: 3, up, leader },
    members: [{ state: "running" }],
  } as unknown as ClusterView);
  const out = { errorStyle: PLAIN, print: vi.fn(), complain: vi.fn() };
  await dashboard({ dataDir }, out as unknown as Out);
  expect(out.print).toHaveBeenCalledWith(expect.stringContaining("http://127.0.0.1:6480/#"));
  expect(out.complain.mock.calls.flat()).toEqual(warnings);
});

test("dashboard says that masters without an API have none", async () => {
  const dataDir = folderFor("trimast-dashboard-");
  const { spec, origin } = await resolveMasterSettings({});
  const masters = spec.masters.map(({ apiUrl, ...storeOnly }) => storeOnly);
  writeFileSync(join(dataDir, "cluster.json"), JSON.stringify({ formatVersion: 1, spec: { ...spec, masters }, origin, masters: [] }));
  await expect(dashboard({ dataDir }, {} as Out)).rejects.toThrow("its masters serve no API");
});
