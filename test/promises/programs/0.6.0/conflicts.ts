import type { Raft } from "trimast/raft";

// 0.5.0 wins: implementations of `Raft` for five releases lack this method, so it must be optional. `Required<Raft>` has it.
export const voters = (raft: Raft) => raft.electorate().voters;
