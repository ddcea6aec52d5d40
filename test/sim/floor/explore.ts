import type { Bounds } from "./bounds.ts";
import { type Bugs, IDS, type Input, textOf } from "./member.ts";
import { type Local, MemberGraph } from "./member-graph.ts";
import { Numbering, StateSet } from "./state-set.ts";

// A state of the cluster is a row: the three members' states, the entries that were ever committed, and the messages in flight.
const COMMITS_COLUMN = IDS.length;
const MESSAGES_COLUMN = COMMITS_COLUMN + 1;

interface Commit {
  readonly entryTerm: number;
  readonly committedInTerm: number;
}
interface Envelope {
  readonly receiver: number;
  readonly term: number;
}
type Visit = (next: Uint16Array, member: number, input: number) => void;

export interface Exploration {
  readonly states: number;
  /** This is the broken rule, followed by a shortest history that breaks it. */
  readonly violation: string | undefined;
}

/** Visits every state that the cluster can reach within the bounds, breadth first. */
export function explore(bounds: Bounds, bugs: Bugs = {}): Exploration {
  const model = new ClusterModel(bounds, bugs);
  const first = model.firstState();
  const seen = new StateSet(first.length);
  seen.add(first, 0);
  for (let position = 0; position < seen.size; position++) {
    const row = seen.at(position);
    const rule = model.brokenRule(row);
    if (rule !== undefined) return { states: seen.size, violation: [rule, ...model.describe(seen.pathTo(position))].join("\n  ") };
    model.eachSuccessor(row, (next) => seen.add(next, position));
  }
  return { states: seen.size, violation: undefined };
}

class ClusterModel {
  readonly #bounds: Bounds;
  readonly #graph: MemberGraph;
  readonly #commits = new Numbering<readonly Commit[]>();
  readonly #next: Uint16Array;
  readonly #envelopes: Envelope[] = [];

  constructor(bounds: Bounds, bugs: Bugs) {
    this.#bounds = bounds;
    this.#graph = new MemberGraph(bounds, bugs);
    this.#next = new Uint16Array(MESSAGES_COLUMN + bounds.messages);
  }

  /** Member 1 leads term 1, and all members have its first entry. */
  firstState(): Uint16Array {
    const graph = this.#graph;
    const row = this.#next.slice();
    row.set([...IDS.map((id) => graph.start(id)), this.#commits.numberOf("", () => [])]);
    const play = (member: number, input: number): void => {
      const { to, sent } = graph.edge(this.#local(row, member), input);
      this.#enter(row, member, to);
      for (const message of sent) play(this.#envelopeOf(message).receiver, message);
    };
    for (const kind of ["campaign", "sync"] as const) play(0, graph.numberOfInput({ kind }));
    return row;
  }

  eachSuccessor(row: Uint16Array, visit: Visit): void {
    for (let member = 0; member < IDS.length; member++)
      for (const input of this.#local(row, member).spontaneous) this.#take(row, member, input, visit);
    for (let column = MESSAGES_COLUMN; column < row.length; column++) {
      const message = row[column] as number;
      if (message !== 0) this.#take(row, this.#envelopeOf(message).receiver, message, visit);
    }
  }

  #take(row: Uint16Array, member: number, input: number, visit: Visit): void {
    const next = this.#next;
    if (this.#leadsLastTerm(row, member)) return;
    const { to, sent } = this.#graph.edge(this.#local(row, member), input);
    for (let column = 0; column < MESSAGES_COLUMN; column++) next[column] = row[column] as number;
    this.#enter(next, member, to);
    if (!this.#isWithinBounds(next)) return;
    const messages: number[] = [];
    for (let column = MESSAGES_COLUMN; column < row.length; column++)
      if (row[column] !== input && this.#isDeliverable(next, row[column] as number)) messages.push(row[column] as number);
    if (!this.#leadsLastTerm(next, member))
      for (const message of sent) if (this.#isDeliverable(next, message)) insertSorted(messages, message);
    while (messages.length < this.#bounds.messages) messages.push(0);
    // The network loses what exceeds its bound, in every possible way. Any other message is lost by never being delivered.
    eachSelection(messages, 0, next, MESSAGES_COLUMN, () => visit(next, member, input));
  }

  /** No election follows that could lose what this leader commits, so it stands still, and only its log is checked. */
  #leadsLastTerm(row: Uint16Array, member: number): boolean {
    const { isLeader, term } = this.#local(row, member);
    return isLeader && term === this.#bounds.terms;
  }

  /** A message from an earlier term changes nothing at its receiver. */
  #isDeliverable(row: Uint16Array, message: number): boolean {
    if (message === 0) return false;
    const { receiver, term } = this.#envelopeOf(message);
    return term >= this.#local(row, receiver).term;
  }

  #enter(row: Uint16Array, member: number, state: number): void {
    row[member] = state;
    const { committedEntries, entryTerms, term } = this.#local(row, member);
    const known = this.#commits.at(row[COMMITS_COLUMN] as number);
    if (committedEntries <= known.length) return;
    const all = [...known, ...entryTerms.slice(known.length, committedEntries).map((entryTerm) => ({ entryTerm, committedInTerm: term }))];
    row[COMMITS_COLUMN] = this.#commits.numberOf(JSON.stringify(all), () => all);
  }

  #isWithinBounds(row: Uint16Array): boolean {
    let { crashes, proposals, floorRequests } = this.#bounds;
    for (let member = 0; member < IDS.length; member++) {
      const local = this.#local(row, member);
      crashes -= local.crashes;
      proposals -= local.proposals;
      floorRequests -= local.round;
    }
    return crashes >= 0 && proposals >= 0 && floorRequests >= 0;
  }

  brokenRule(row: Uint16Array): string | undefined {
    const commits = this.#commits.at(row[COMMITS_COLUMN] as number);
    const members = IDS.map((_, member) => this.#local(row, member));
    for (const { id, term, isLeader, entryTerms, committedEntries, isContradicted } of members) {
      if (isContradicted || commits.some(({ entryTerm }, at) => at < committedEntries && entryTerms[at] !== entryTerm))
        return `member ${id} disagrees about a committed entry`;
      if (!isLeader) continue;
      if (members.some((other) => other.id !== id && other.isLeader && other.term === term)) return `term ${term} has two leaders`;
      if (commits.some(({ entryTerm, committedInTerm }, at) => committedInTerm < term && entryTerms[at] !== entryTerm))
        return `member ${id} leads term ${term} without a committed entry`;
    }
    return undefined;
  }

  describe(path: readonly Uint16Array[]): readonly string[] {
    return path.slice(1).map((after, at) => {
      let step = "";
      this.eachSuccessor(path[at] as Uint16Array, (next, member, input) => {
        if (next.join() === after.join()) step = `member ${IDS[member]}: ${textOf(this.#graph.inputs.at(input))}`;
      });
      return step;
    });
  }

  #local(row: Uint16Array, member: number): Local {
    return this.#graph.locals.at(row[member] as number);
  }

  #envelopeOf(message: number): Envelope {
    this.#envelopes[message] ??= envelopeOf(this.#graph.inputs.at(message));
    return this.#envelopes[message];
  }
}

function envelopeOf(input: Input): Envelope {
  if (input.kind !== "receive") throw new Error(`${input.kind} is no message`);
  return { receiver: IDS.indexOf(input.message.to), term: input.message.term };
}

function insertSorted(numbers: number[], added: number): void {
  if (numbers.includes(added)) return;
  let at = numbers.push(added) - 1;
  for (; at > 0 && (numbers[at - 1] as number) > added; at--) numbers[at] = numbers[at - 1] as number;
  numbers[at] = added;
}

/** Fills the row from `column` to its end with each ordered selection of the items from `first` on. */
function eachSelection(items: readonly number[], first: number, row: Uint16Array, column: number, visit: () => void): void {
  if (column === row.length) return visit();
  for (let at = first; at < items.length; at++) {
    row[column] = items[at] as number;
    eachSelection(items, at + 1, row, column + 1, visit);
  }
}
