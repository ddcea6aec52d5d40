import { MemberApi, StoreMember } from "../../src/store/etcd/member/index.js";
import { beginLoad } from "../../src/store/mvcc/index.js";
import { createRaft } from "../../src/store/raft/index.js";
import { createWal, openWal } from "../../src/store/wal/index.js";

export const TODAY = { version: "today", StoreMember, MemberApi, beginLoad, createRaft, createWal, openWal };
/** The code that a simulated process runs. */
export type Release = typeof TODAY;
