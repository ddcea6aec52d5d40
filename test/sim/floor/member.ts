import { index, type MemberId, memberId, NO_BYTES, NO_MEMBER, seededRandom, term } from "../../../src/lib/base/index.ts";
import { startState, stepState } from "../../../src/store/raft/core.ts";
import { campaign } from "../../../src/store/raft/election.ts";
import { raiseFloor, UNKNOWN_INDEX } from "../../../src/store/raft/floor.ts";
import { DEFAULT_RAFT_LIMITS } from "../../../src/store/raft/limits.ts";
import type { Faults, State } from "../../../src/store/raft/state.ts";
import type { Entry, Floor, Message, RaftEvent } from "../../../src/store/raft/types.ts";

/** Every crash loses the unsynced entries. The table says whether it also loses synced ones, and what the next start finds. */
export const CRASHES = {
  clean: { losesSynced: false, floor: undefined },
  tornWrite: { losesSynced: false, floor: { isIndexKnown: false, isProven: false } },
  knownLoss: { losesSynced: true, floor: { isIndexKnown: true, isProven: true } },
  unknownLoss: { losesSynced: true, floor: { isIndexKnown: false, isProven: true } },
  lossThatLooksTorn: { losesSynced: true, floor: { isIndexKnown: false, isProven: false } },
} as const;
export type Crash = keyof typeof CRASHES;

export type Input =
  | { readonly kind: "campaign" | "heartbeat" | "propose" | "sync" }
  | { readonly kind: "receive"; readonly message: Message }
  | { readonly kind: "crash"; readonly how: Crash; readonly lostEntries: number };

export interface Bugs extends Faults {
  /** Releases before 0.7.0 did this under a leader that sent no last index. */
  readonly floorLoweredToCommit?: boolean;
}

export const IDS = [1n, 2n, 3n].map(memberId);
export const SNAPSHOT = { index: index(1), term: term(0), membership: { voters: IDS, learners: [] } };
const TIMES = { electionTicks: 10, heartbeatTicks: 1, leaderlessRetryTicks: 1, staggerTicks: 1, jitterTicks: 1 };

/** These fields cannot change a member's behaviour here: no time passes, no window fills, and a start forgets the commit index. */
const IGNORED_FIELDS = new Set([
  ...["config", "faults", "out", "membership", "reported", "written", "commitWriteDue", "pace", "window"],
  ...["campaignAt", "electionTimeoutTicks", "heardAt", "heartbeatAt", "leaseUntil"],
]);

export const textOf = (value: unknown): string =>
  JSON.stringify(value, (key, field) => {
    if (IGNORED_FIELDS.has(key) || key === "data") return undefined;
    if (typeof field === "bigint") return Number(field);
    return field instanceof Map || field instanceof Set ? [...field].map(textOf).sort() : field;
  });

/** This is the real Raft core with a disk. Its clock stands still, and inputs fire its timers. */
export class Member {
  state: State;
  crashes = 0;
  proposals = 0;
  isContradicted = false;
  #storedFloor: Floor | undefined;
  readonly #bugs: Bugs;

  constructor(id: MemberId, bugs: Bugs) {
    this.#bugs = bugs;
    this.state = this.#start({ id, term: term(0), vote: NO_MEMBER }, []);
  }

  get entries(): readonly Entry[] {
    return this.state.log.range(index(SNAPSHOT.index + 1), this.state.log.last);
  }

  /** Members with equal fingerprints react equally to all inputs. */
  get fingerprint(): string {
    const { committed, persisted } = this.state.log;
    return textOf([this, this.entries, committed, persisted, this.#storedFloor]);
  }

  /** Returns the messages that the member sends. */
  take(input: Input): readonly Message[] {
    const { state } = this;
    switch (input.kind) {
      case "campaign":
        // Pre-votes and leases only prevent elections. A transfer skips both, so it allows every election that they allow.
        campaign(state, { transfer: true });
        return this.#step([]);
      case "heartbeat":
        if (state.role.kind === "leader") state.role.heartbeatAt = 0;
        return this.#step([]);
      case "propose":
        this.proposals++;
        return this.#step([{ kind: "propose", entries: [{ kind: "command", data: NO_BYTES }] }]);
      case "sync":
        return this.#step([{ kind: "persisted", index: state.log.last, term: state.log.lastTerm }]);
      case "receive":
        return this.#step([{ kind: "receive", message: this.#withBug(input.message) }]);
      case "crash":
        this.#crash(input.how, input.lostEntries);
        return this.#step([]);
    }
  }

  #withBug(message: Message): Message {
    return this.#bugs.floorLoweredToCommit && message.kind === "readIndexAnswer" ? { ...message, lastIndex: message.index } : message;
  }

  #step(events: readonly RaftEvent[]): readonly Message[] {
    const { state } = this;
    const { persist, sendNow, sendAfterPersist, contradicted } = stepState(state, events);
    // Both lines lift a limit on how often a message is repeated.
    if (state.role.kind === "leader") for (const peer of state.role.peers.values()) peer.nudge = true;
    state.floorRequest = { ...state.floorRequest, notBefore: 0 };
    this.isContradicted ||= contradicted !== undefined;
    if (persist?.floor !== undefined) this.#storedFloor = persist.floor ?? undefined;
    // Only a leader sends entries before its sync, so only its sync is an input of its own.
    const syncsNow = state.log.persisted < state.log.last && (state.role.kind !== "leader" || sendAfterPersist.length > 0);
    return [...sendNow, ...sendAfterPersist, ...(syncsNow ? this.take({ kind: "sync" }) : [])];
  }

  #crash(how: Crash, lostEntries: number): void {
    const { state } = this;
    const synced = this.entries.filter((entry) => entry.index <= state.log.persisted);
    const { floor } = CRASHES[how];
    if (floor !== undefined) {
      const end = floor.isIndexKnown ? (synced.at(-1) ?? SNAPSHOT) : { term: state.term, index: UNKNOWN_INDEX };
      this.#storedFloor = raiseFloor(this.#storedFloor, { term: end.term, index: end.index, isProven: floor.isProven });
    }
    this.crashes++;
    this.state = this.#start(state, synced.slice(0, synced.length - lostEntries));
  }

  #start({ id, term, vote }: Pick<State, "id" | "term" | "vote">, entries: readonly Entry[]): State {
    // Each start draws another context for the request that lowers its floor.
    const random = { ...seededRandom(0), below: () => this.crashes };
    const config = { id, random, ...TIMES, leaseReads: false, limits: { ...DEFAULT_RAFT_LIMITS, pendingReadsMax: 1 } };
    const hardState = { term, vote, commit: SNAPSHOT.index };
    return startState(config, { hardState, snapshot: SNAPSHOT, entries, firstStart: false, floor: this.#storedFloor }, this.#bugs);
  }
}
