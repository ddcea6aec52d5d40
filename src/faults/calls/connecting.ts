import { type Call, CONNECTING, type Outcome, type Party, toPartyKey } from "./call.ts";

/** An ordinary handshake is no call, so that the counts agree with a client's own. */
const RECORDED_WAIT_MS_MIN = 500;

export interface Attempt extends Party, Pick<Call, "isGrpc"> {
  readonly master: () => string;
}

interface PartyState {
  readonly attempts: Set<Attempt>;
  establishedCount: number;
  agent: string;
  wait: { readonly attempt: Attempt; readonly startMs: number } | undefined;
}

/**
 * Many clients send no request before the server's handshake, so their calls hang where no follower sees them. This records such a wait as
 * a call. It counts only while the party has no other connection, because a load balancer also dials in the background.
 */
export class ConnectionWaits {
  readonly #parties = new Map<string, PartyState>();
  readonly #onCall: (call: Call) => void;

  constructor(onCall: (call: Call) => void) {
    this.#onCall = onCall;
  }

  begin(attempt: Attempt, nowMs: number): void {
    this.#stateOf(attempt).attempts.add(attempt);
    this.#update(attempt, "answered", nowMs);
  }

  end(attempt: Attempt, outcome: Outcome, nowMs: number): void {
    if (this.#stateOf(attempt).attempts.delete(attempt)) this.#update(attempt, outcome, nowMs);
  }

  countEstablished(party: Party & Pick<Call, "agent">, change: 1 | -1, nowMs: number): void {
    const state = this.#stateOf(party);
    state.establishedCount += change;
    state.agent = party.agent || state.agent;
    this.#update(party, "answered", nowMs);
  }

  listWaiting(nowMs: number): readonly Call[] {
    return [...this.#parties.values()].flatMap((state) => toCall(state, "waiting", nowMs) ?? []);
  }

  #update(party: Party, outcome: Outcome, nowMs: number): void {
    const state = this.#stateOf(party);
    const [attempt] = state.attempts;
    if (attempt !== undefined && state.establishedCount === 0) {
      state.wait ??= { attempt, startMs: nowMs };
      return;
    }
    const call = toCall(state, outcome, nowMs);
    state.wait = undefined;
    if (call !== undefined) this.#onCall(call);
  }

  #stateOf(party: Party): PartyState {
    const state = this.#parties.get(toPartyKey(party)) ?? { attempts: new Set(), establishedCount: 0, agent: "", wait: undefined };
    this.#parties.set(toPartyKey(party), state);
    return state;
  }
}

function toCall({ wait, agent }: PartyState, outcome: Outcome, endMs: number): Call | undefined {
  if (wait === undefined || endMs - wait.startMs < RECORDED_WAIT_MS_MIN) return undefined;
  const { side, instance, isGrpc, master } = wait.attempt;
  const kind = { agent, method: CONNECTING, key: "", isProbe: false, isGrpc, hasDeadline: false, expects: "response" } as const;
  return { side, instance, ...kind, master: master(), startMs: wait.startMs, firstResponseMs: undefined, endMs, outcome };
}
