import { createRaft } from "../../store/raft/index.ts";

/**
 * Creates the Raft core of a new cluster's first member, which wins the first election as soon as its links are open. Waiting for that
 * election took more than half of a clone's start. Later elections keep the timing of real masters.
 */
export const createFoundingRaft: typeof createRaft = (config, start) => {
  let readTerm = (): number => start.hardState.term;
  const raft = createRaft(
    {
      ...config,
      // A first pre-vote may be lost while the other members open. Pre-votes do not raise the term.
      get leaderlessRetryTicks() {
        return readTerm() === start.hardState.term ? 1 : config.leaderlessRetryTicks;
      },
    },
    // A clone has a log, so its members would otherwise wait like restarted ones.
    { ...start, firstStart: true },
  );
  readTerm = () => raft.status().term;
  return raft;
};
