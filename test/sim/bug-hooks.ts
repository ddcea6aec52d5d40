import type { StoreCalls } from "../../src/control-plane/apiserver/storage/index.ts";
import type { Random } from "../../src/lib/base/index.ts";
import type { Backend, MemoryStore } from "../../src/store/backend/index.ts";
import type { GuardDeps } from "../../src/store/etcd/guard/index.ts";
import type { MemberConfig, MemberDeps, StoreMember } from "../../src/store/etcd/member/index.ts";
import type { MvccOptions } from "../../src/store/mvcc/index.ts";
import type { Raft, RaftConfig, RaftStart } from "../../src/store/raft/index.ts";
import type { Wal, WalContents } from "../../src/store/wal/index.ts";
import type { StoryName } from "../guarantees/play/play.ts";
import type { Handle } from "./masters.ts";
import type { Node, World } from "./world.ts";

/** Hooks that inject a bug into a member. They test the checkers, which must catch each bug within a bounded number of seeds. */
export interface BugHooks {
  readonly says: string;
  /** The violation must match this pattern. Any other violation points to a bug in the simulator. */
  readonly caughtAs?: RegExp;
  /** A seed that is known to expose the bug. Tests try it first, and then search from seed 1. */
  readonly seed: number;
  /** The scenario that exposes the bug. The default is "safety". */
  readonly scenario?: "starts" | "resize" | "liveness" | "kubernetes" | "writes" | "caches" | "loops" | "guarantees";
  /** The scenario "guarantees" plays only this story. */
  readonly story?: StoryName;
  /** Turns off the check of syncs, which would report this bug before the checker that it is meant to test. */
  readonly skipsSyncCheck?: true;
  wal?(wal: Wal): Wal;
  contents?(contents: WalContents, node: Node): WalContents;
  raft?(config: RaftConfig, start: RaftStart): Required<Raft>;
  parts?(parts: MemberDeps, node: Node, world: World): MemberDeps;
  guard?(parts: GuardDeps, node: Node): GuardDeps;
  backend?(backend: Backend, store: MemoryStore): Backend;
  mvcc?(options: MvccOptions, node: number): MvccOptions;
  config?(node: number): Partial<MemberConfig>;
  clockRate?(node: number): number;
  member?(member: StoreMember, random: Random): void;
  /** Wraps the store as the apiserver sees it. */
  readonly store?: (etcd: StoreCalls) => StoreCalls;
  /** Wraps the apiserver's request handler. */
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
