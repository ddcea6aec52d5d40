import { createRaft, type Raft, type RaftEvent } from "../../src/store/raft/index.ts";
import type { BugHooks } from "./bug-hooks.ts";

const without = (raft: Required<Raft>, isIgnored: (event: RaftEvent) => boolean): Required<Raft> => ({
  ...raft,
  stepAll: (events) => raft.stepAll(events.filter((event) => !isIgnored(event))),
});

const APPEND_COPIES = 4;
const withRepeatedAppends = (raft: Required<Raft>): Required<Raft> => ({
  ...raft,
  stepAll: (events) => {
    const effects = raft.stepAll(events);
    const sendNow = effects.sendNow.flatMap((message) => (message.kind === "append" ? Array(APPEND_COPIES).fill(message) : [message]));
    return { ...effects, sendNow };
  },
});

/** Reintroduces the bugs that release 0.3.0 had with unhealthy members and slow links. */
export const LIVENESS_BUGS = {
  lateAnswerDropped: {
    says: "a read takes only the answer to its last round",
    seed: 10,
    caughtAs: /no service|did not settle/,
    scenario: "liveness",
    member: ({ reads }) => {
      const [nextRound, answered] = [reads.nextRound.bind(reads), reads.answered.bind(reads)];
      let last: number | undefined;
      reads.nextRound = (nowMs) => {
        const context = nextRound(nowMs);
        last = context ?? last;
        return context;
      };
      reads.answered = (context, ...rest) => (context === last ? answered(context, ...rest) : undefined);
    },
  },
  sickLeaderStays: {
    says: "a leader whose disk hangs goes on leading",
    seed: 12,
    caughtAs: /no service|sick and silent/,
    scenario: "liveness",
    raft: (config, start) => without(createRaft(config, start), (event) => event.kind === "transferLeadership"),
  },
  sicknessUnseen: {
    says: "a member that is cut off leaves its watches open and silent",
    seed: 2,
    caughtAs: /sick and silent/,
    scenario: "liveness",
    member: ({ health }) => {
      health.check = () => {};
    },
  },
  appendsRepeated: {
    says: "a leader sends each append many times",
    seed: 2,
    caughtAs: /waste/,
    scenario: "liveness",
    raft: (config, start) => withRepeatedAppends(createRaft(config, start)),
  },
  apiStaysWhenSick: {
    says: "the API of a sick master keeps its clients",
    seed: 2,
    caughtAs: /late|never/,
    scenario: "kubernetes",
    member: ({ health }) => {
      health.onChange = () => ({ stop: () => {} });
    },
  },
} as const satisfies Record<string, BugHooks>;
