import { MemberApi, StoreMember } from "../../src/etcd/member/index.js";
import { beginLoad } from "../../src/mvcc/index.js";
import { createRaft } from "../../src/raft/index.js";
import { createWal, openWal } from "../../src/wal/index.js";

export const TODAY = { StoreMember, MemberApi, beginLoad, createRaft, createWal, openWal };
/** The code that a simulated process runs. */
export type Release = typeof TODAY;
