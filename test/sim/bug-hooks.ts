import type { Random } from "../../src/lib/base/index.js";
import type { Backend, MemoryStore } from "../../src/store/backend/index.js";
import type { GuardDeps } from "../../src/store/etcd/guard/index.js";
import type { MemberConfig, MemberDeps, StoreMember } from "../../src/store/etcd/member/index.js";
import type { MvccOptions } from "../../src/store/mvcc/index.js";
import type { Raft, RaftConfig, RaftStart } from "../../src/store/raft/index.js";
import type { Wal, WalContents } from "../../src/store/wal/index.js";
import type { Handle } from "./masters.js";
import type { Node, World } from "./world.js";

/** Ways to break a member from outside: each must be caught by a checker within so many seeds, or the checkers are worth nothing. */
export interface BugHooks {
  readonly says: string;
  /** What the checker reports; anything else would be a fault of the world. */
  readonly caughtAs?: RegExp;
  /** A seed that catches it. Tests try it first, and then all from 1. */
  readonly seed: number;
  /** Whose seeds catch it. Default: safety. */
  readonly scenario?: "starts" | "liveness" | "kubernetes" | "writes" | "loops";
  wal?(wal: Wal): Wal;
  contents?(contents: WalContents, node: Node): WalContents;
  raft?(config: RaftConfig, start: RaftStart): Raft;
  parts?(parts: MemberDeps, node: Node, world: World): MemberDeps;
  guard?(parts: GuardDeps, node: Node): GuardDeps;
  backend?(backend: Backend, store: MemoryStore): Backend;
  mvcc?(options: MvccOptions, node: number): MvccOptions;
  config?(node: number): Partial<MemberConfig>;
  clockRate?(node: number): number;
  member?(member: StoreMember, random: Random): void;
  /** Between an apiserver and its sockets. */
  readonly door?: (handle: Handle) => Handle;
}

export const delegate = <T extends object>(target: T, over: Partial<T>): T =>
  new Proxy(target, {
    get: (t, name) => {
      if (Object.hasOwn(over, name)) return Reflect.get(over, name) as unknown;
      const value = Reflect.get(t, name, t) as unknown;
      return typeof value === "function" ? value.bind(t) : value;
    },
  });
