import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { defaultClusterSpec } from "../../../../src/cluster/settings/index.ts";
import { assertDefined, hexId, index, NO_MEMBER, term } from "../../../../src/lib/base/index.ts";
import { type Disk, SILENT as log } from "../../../../src/lib/host/index.ts";
import { createNodeClock, createNodeDisk } from "../../../../src/lib/host/node/index.ts";
import { buildGuardDependencies } from "../../../../src/master/process/start/guard-dependencies.ts";
import { StartGuard } from "../../../../src/store/etcd/guard/index.ts";
import { createWal } from "../../../../src/store/wal/index.ts";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-identity-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const cluster = defaultClusterSpec(3);
const spec = assertDefined(cluster.masters[0], "a first master");
const JOINED = { clusterId: 0x1234n, memberId: 0xabcdef0123456789n };

async function identityIn(disk: Disk) {
  const options = { initialState: "new", start: { kind: "standalone", identityFromData: false }, fatal: () => {} } as const;
  const host = { clock: createNodeClock(), disk, log, security: undefined };
  return (await StartGuard.check(buildGuardDependencies({ cluster, spec, dataDir: directory, log }, options, host))).identity;
}

test.each(["", "{", '{"id":"zz"}', "null"])("a member that joined knows itself from its log when identity.json is %j", async (text) => {
  const disk = await createNodeDisk(directory);
  const at = { index: index(1), term: term(1) };
  const hardState = { term: at.term, vote: NO_MEMBER, commit: at.index };
  const wal = await createWal({ disk, directory: "wal", log, identity: JOINED, start: at, hardState });
  await wal.close();
  writeFileSync(join(directory, "identity.json"), text);
  const { id, clusterId, isInitialMember: founder } = await identityIn(disk);
  expect([id, clusterId, founder]).toEqual([JOINED.memberId, JOINED.clusterId, false]);
  expect(JSON.parse(readFileSync(join(directory, "identity.json"), "utf8"))).toEqual({
    id: hexId(JOINED.memberId),
    clusterId: hexId(JOINED.clusterId),
  });
});

test("without a log it says what to do", async () => {
  writeFileSync(join(directory, "identity.json"), "");
  const disk = await createNodeDisk(directory);
  await expect(identityIn(disk)).rejects.toThrow("identity.json is damaged");
});
