import { signal } from "@preact/signals";
import type { QuorumFrame } from "../../server/feed/index.ts";
import { noteLeader } from "../api.ts";
import { followState } from "../parts/follow.ts";
import { LOADING, type Read } from "../parts/read.ts";

/** The masters now; followed by the frame of the page, so every page may read it. */
export const quorum = signal<Read<QuorumFrame>>(LOADING);

export const followQuorum = (): (() => void) =>
  followState("quorum", (read) => {
    quorum.value = read;
    noteLeader(read.kind !== "known" || read.value.leader !== null);
  });
