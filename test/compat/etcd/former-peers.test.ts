import { expect, test, vi } from "vitest";
import { waitForFormerPeers } from "../../../src/compat/etcd/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";

// Real members race the clock, so they are played in `integration/etcd-starts` and `chaos -- procedures`. This table has the decision alone.

const NEW = { name: "a", clientUrls: [] };
const PUBLISHED = { name: "a", clientUrls: ["http://a:1"] };
const CONFIG = { name: "a", dataDir: "data", cluster: { masters: [{ advertisePeerUrls: ["http://a:2"] }] } };

test.each([
  ["a new member that nobody dials", [NEW], false, true, "serves after the wait"],
  ["a new member that another cluster dials", [NEW], true, true, "etcdctl member add a --peer-urls=http://a:2"],
  ["a restored member with data", [NEW], true, false, "serves after the wait"],
  ["a member that has served", [PUBLISHED], true, true, "serves at once"],
  ["a member that knows its peers", [NEW, NEW], true, true, "serves at once"],
])("%s", async (_title, members, wasDialledAsOtherMember, hasNoClientWrites, expected) => {
  let elapsedMs = 0;
  const retireWipedDirectory = vi.fn();
  const member = {
    state: { members: { list: () => members, get: () => members[0] } },
    peers: { wasDialledAsOtherMember },
    handshakeRejections: { hasNoClientWrites, retireWipedDirectory },
    nowMs: () => (elapsedMs += 500),
    parts: {
      fatal: vi.fn(),
      host: { clock: { after: (_: number, run: () => void) => ({ cancel: () => {}, handle: setImmediate(run) }) } },
    },
  };
  const outcome = waitForFormerPeers(member as never, CONFIG as never, SILENT);
  expect(await outcome.then(() => (elapsedMs > 0 ? "serves after the wait" : "serves at once"), String)).toContain(expected);
  expect(retireWipedDirectory).toHaveBeenCalledTimes(expected.startsWith("serves") ? 0 : 1);
  await outcome.catch((error) => expect(String(error)).toContain("the --initial-cluster that etcdctl prints"));
});
