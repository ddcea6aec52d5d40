import type { Index, MemberId, Term } from "../../lib/base/index.ts";
import type { Decision } from "./decisions.ts";
import type { Effects, Message, Proposal, ProposalRefusal, SnapshotMeta } from "./types.ts";

type Persist = Effects["persist"];
type Refused = Effects["refused"][number];
type Read = Effects["reads"][number];

const NOTHING: readonly never[] = [];
const sealed = <T>(items: T[]): readonly T[] => (items.length === 0 ? NOTHING : items);

/** Collects one step's effects. Several events of a batch that need the same message cause only one. */
export class Outbox {
  #now: Message[] = [];
  #afterPersist: Message[] = [];
  #reads: Read[] = [];
  #readsRefused: number[] = [];
  #snapshots: MemberId[] = [];
  #refused: Refused[] = [];
  #decisions: Decision[] = [];
  #install: SnapshotMeta | null = null;
  #keepsLog = false;
  /** A committed index at which the leader has a different entry, or 0 for none. */
  contradicted = 0 as Index;
  /** Proposals for the leader, in one message at the end of the step. */
  forward: Proposal[] = [];
  /** Newest acknowledgement of the step; it covers the earlier ones. */
  ack: { readonly to: MemberId; readonly term: Term; readonly match: Index } | null = null;

  send(message: Message): void {
    this.#now.push(message);
  }
  sendAfterPersist(message: Message): void {
    this.#afterPersist.push(message);
  }
  read(context: number, at: Index): void {
    this.#reads.push({ context, index: at });
  }
  refuseRead(context: number): void {
    this.#readsRefused.push(context);
  }
  refuse(entry: Proposal, why: ProposalRefusal): void {
    this.#refused.push({ entry, why });
  }
  sendSnapshot(to: MemberId): void {
    this.#snapshots.push(to);
  }
  report(decision: Decision): void {
    this.#decisions.push(decision);
  }
  install(snapshot: SnapshotMeta, options: { readonly keepsLog: boolean }): void {
    this.#install = snapshot;
    this.#keepsLog = options.keepsLog;
  }

  take(rest: { readonly persist: Persist; readonly apply: Effects["apply"]; readonly status: Effects["status"] }): Effects {
    const effects: Effects = {
      persist: rest.persist,
      sendNow: sealed(this.#now),
      sendAfterPersist: sealed(this.#afterPersist),
      apply: rest.apply,
      reads: sealed(this.#reads),
      readsRefused: sealed(this.#readsRefused),
      sendSnapshots: sealed(this.#snapshots),
      installSnapshot: this.#install,
      refused: sealed(this.#refused),
      status: rest.status,
    };
    if (this.#now.length > 0) this.#now = [];
    if (this.#afterPersist.length > 0) this.#afterPersist = [];
    if (this.#reads.length > 0) this.#reads = [];
    if (this.#readsRefused.length > 0) this.#readsRefused = [];
    if (this.#snapshots.length > 0) this.#snapshots = [];
    if (this.#refused.length > 0) this.#refused = [];
    this.#install = null;
    const all = this.#keepsLog || this.contradicted > 0 ? this.#withRareEffects(effects) : effects;
    return this.#decisions.length === 0 ? all : { ...all, decisions: this.#decisions.splice(0) };
  }

  #withRareEffects(effects: Effects): Effects {
    const { contradicted } = this;
    const keepsLog = this.#keepsLog;
    this.#keepsLog = false;
    this.contradicted = 0 as Index;
    return { ...effects, keepsLog, ...(contradicted > 0 ? { contradicted } : {}) };
  }
}
