import { expect, test } from "vitest";
import { seededRandom } from "../../../../src/lib/base/index.ts";
import { SimDisk } from "../../../../src/lib/host/sim/index.ts";
import { HardStateFile, NONCES_MAX, PEER_BOOTS_MAX, readHardStateRecord } from "../../../../src/store/etcd/member/start/hard-state-file.ts";

test("a promise record with every field at its largest fits its sector, and is read back", async () => {
  const [id, large] = [2n ** 64n - 1n, Number.MAX_SAFE_INTEGER];
  const position = { index: large, term: large };
  const start = { count: 2 ** 32, nonce: 2 ** 32 - 1 };
  const record = {
    ...{
      identity: { clusterId: id, memberId: id },
      term: large,
      vote: id,
      bootCount: start.count,
      walPosition: { segment: large, batch: large },
    },
    ...{
      logEndAtShutdown: position,
      floor: { ...position, isProven: true },
      installingSnapshot: position,
      nonces: Array(NONCES_MAX).fill(start.nonce),
    },
    ...{ hasOneTag: true, hasPeers: true, isRetired: true, wasWiped: true, wasBootRejected: true, raisedNoSpace: true },
    peerBoots: new Map(Array.from({ length: PEER_BOOTS_MAX }, (_, i) => [id - BigInt(i), start])),
  };
  const { disk } = new SimDisk({ random: seededRandom(1) });
  await new HardStateFile(disk, await readHardStateRecord(disk), record as never).update({});
  expect((await readHardStateRecord(disk)).record).toEqual(record);
});
