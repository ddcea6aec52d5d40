import { MemberApi, StoreMember } from "../../src/store/etcd/member/index.ts";
import { beginLoad } from "../../src/store/mvcc/index.ts";
import { createRaft } from "../../src/store/raft/index.ts";
import { createWal, openWal } from "../../src/store/wal/index.ts";

export const TODAY = { version: "today", StoreMember, MemberApi, beginLoad, createRaft, createWal, openWal };
/** The code that a simulated process runs. */
export type Release = typeof TODAY;
