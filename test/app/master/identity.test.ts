import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import { shippedCluster } from "../../../src/app/cluster/index.js";
import { identityOf } from "../../../src/app/master/start/identity.js";
import { hexId, index, NO_MEMBER, present, term } from "../../../src/lib/base/index.js";
import type { Disk } from "../../../src/lib/host/index.js";
import { createNodeDisk, createNodeLog } from "../../../src/lib/host/node/index.js";
import { createWal } from "../../../src/store/wal/index.js";

let directory = "";
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), "trimast-identity-"));
});
afterEach(() => rmSync(directory, { recursive: true, force: true }));

const cluster = shippedCluster(3);
const spec = present(cluster.masters[0], "a first master");
const JOINED = { clusterId: 0x1234n, memberId: 0xabcdef0123456789n };
const log = createNodeLog({ level: "error" });
const identityIn = (disk: Disk) =>
  identityOf({ cluster, spec, disk, dataDir: directory, log, security: {} }, { joins: false, identityFromData: false });

test.each(["", "{", '{"id":"zz"}', "null"])("a member that joined knows itself from its log when identity.json is %j", async (text) => {
  const disk = await createNodeDisk(directory);
  const at = { index: index(1), term: term(1) };
  const hardState = { term: at.term, vote: NO_MEMBER, commit: at.index };
  const wal = await createWal({ disk, directory: "wal", log, identity: JOINED, start: at, hardState });
  await wal.close();
  writeFileSync(join(directory, "identity.json"), text);
  const ask = () => identityIn(disk);
  const { id, clusterId, founder } = await ask();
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
