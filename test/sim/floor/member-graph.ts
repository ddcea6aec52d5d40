import type { MemberId } from "../../../src/lib/base/index.ts";
import type { Bounds } from "./bounds.ts";
import { type Bugs, CRASHES, type Input, Member, SNAPSHOT, textOf } from "./member.ts";
import { Numbering } from "./state-set.ts";

/** This is one state of one member. */
export interface Local {
  readonly id: MemberId;
  /** The core cannot be copied, so these inputs are replayed to get it into this state again. */
  readonly history: readonly Input[];
  readonly term: number;
  readonly isLeader: boolean;
  readonly entryTerms: readonly number[];
  readonly committedEntries: number;
  readonly isContradicted: boolean;
  readonly crashes: number;
  readonly proposals: number;
  readonly round: number;
  /** These are the numbers of the inputs that need no message. */
  readonly spontaneous: readonly number[];
  readonly edges: Map<number, Edge>;
}

/** An input leads to the state with the number `to`, and sends messages, which are named by their inputs' numbers. */
export interface Edge {
  readonly to: number;
  readonly sent: readonly number[];
}

/** The members have few states, although the cluster has millions. So the core runs only once for each state and input. */
export class MemberGraph {
  readonly locals = new Numbering<Local>();
  readonly inputs = new Numbering<Input>();
  readonly #bounds: Bounds;
  readonly #bugs: Bugs;

  constructor(bounds: Bounds, bugs: Bugs) {
    this.#bounds = bounds;
    this.#bugs = bugs;
  }

  start(id: MemberId): number {
    return this.#numberOfState(new Member(id, this.#bugs), []);
  }

  numberOfInput(input: Input): number {
    return this.inputs.numberOf(textOf(input), () => input);
  }

  edge(from: Local, inputNumber: number): Edge {
    const known = from.edges.get(inputNumber);
    if (known !== undefined) return known;
    const member = new Member(from.id, this.#bugs);
    for (const earlier of from.history) member.take(earlier);
    const input = this.inputs.at(inputNumber);
    const sent = member.take(input).map((message) => this.numberOfInput({ kind: "receive", message }));
    const edge = { to: this.#numberOfState(member, [...from.history, input]), sent };
    from.edges.set(inputNumber, edge);
    return edge;
  }

  #numberOfState(member: Member, history: readonly Input[]): number {
    const { state, entries, isContradicted, crashes, proposals } = member;
    const { id, term, round, role, log } = state;
    return this.locals.numberOf(member.fingerprint, () => ({
      ...{ id, history, term, round, isContradicted, crashes, proposals },
      isLeader: role.kind === "leader",
      entryTerms: entries.map((entry) => entry.term),
      committedEntries: log.committed - SNAPSHOT.index,
      spontaneous: [...this.#spontaneousInputs(member)].map((input) => this.numberOfInput(input)),
      edges: new Map(),
    }));
  }

  *#spontaneousInputs({ state: { term, role, log }, crashes, proposals }: Member): Iterable<Input> {
    const bounds = this.#bounds;
    if (term < bounds.terms) yield { kind: "campaign" };
    if (log.persisted < log.last) yield { kind: "sync" };
    if (role.kind === "leader") yield { kind: "heartbeat" };
    if (role.kind === "leader" && proposals < bounds.proposals) yield { kind: "propose" };
    for (const how of crashes < bounds.crashes ? bounds.crashKinds : []) {
      const [least, most] = CRASHES[how].losesSynced ? [1, log.persisted - SNAPSHOT.index] : [0, 0];
      for (let lostEntries = least; lostEntries <= most; lostEntries++) yield { kind: "crash", how, lostEntries };
    }
  }
}
