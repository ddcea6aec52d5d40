import { expect, test } from "vitest";
import { HandshakeRejectionHandler } from "../../../../src/store/etcd/member/start/handshake-rejection.ts";

const FOUNDERS = [{ id: 1n }, { id: 2n }];
/** A founder that has applied its first entries, none of which was a client's. */
const BLANK = {
  isFirstBoot: false,
  hasState: true,
  floor: undefined,
  lastIndex: 3,
  revision: 1,
  authRevision: 1,
  leases: [],
  members: FOUNDERS,
  removed: [],
};

function holdsNothing(change: object): boolean {
  const at = { ...BLANK, ...change };
  const member = {
    hasState: at.hasState,
    parts: { config: { initialMembers: FOUNDERS } },
    raft: { status: () => ({ lastIndex: at.lastIndex }), floor: () => at.floor },
    state: {
      appliedIndex: 3,
      mvcc: { revision: () => at.revision, leases: () => at.leases },
      auth: { revision: at.authRevision },
      members: { list: () => at.members, removed: () => at.removed },
    },
  };
  return new HandshakeRejectionHandler(member as never, { isFirstBoot: at.isFirstBoot } as never).hasNoClientWrites;
}

// Any peer's rejection stops a member that has no client writes, so every uncertain case must count as having data.
test.each([
  ["a founder without a client's write", {}, true],
  ["one that has just been born, with entries on their way", { isFirstBoot: true, lastIndex: 4 }, true],
  ["a new member without a state or a log", { hasState: false, lastIndex: 0 }, true],
  ["one that has restarted, and has not applied its whole log", { lastIndex: 4 }, false],
  ["one that may have lost entries", { floor: {} }, false],
  ["one that has lost its state", { hasState: false }, false],
  ["one with a key", { revision: 2 }, false],
  ["one with a user", { authRevision: 2 }, false],
  ["one with a lease", { leases: [{}] }, false],
  ["one whose cluster has grown", { members: [...FOUNDERS, { id: 3n }] }, false],
  ["one whose cluster has shrunk", { removed: [2n] }, false],
])("%s", (_, change, expected) => expect(holdsNothing(change)).toBe(expected));
