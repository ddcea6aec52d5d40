import { createRaft, type Raft, type RaftConfig, type RaftStart } from "trimast/raft";

export const create = (config: RaftConfig, start: RaftStart): Required<Raft> => createRaft(config, start);

// The callback needs the method's type. That rules out `electorate?: any`, with which the conflict of 0.6.0 would compile.
export const voters = (raft: Required<Raft>) => raft.electorate().voters.map((id) => id.toString(16));

export const votersIfKnown = (raft: Raft) => raft.electorate?.().voters;

export const withoutElectorate = (raft: Omit<Raft, "electorate">): Raft => raft;
