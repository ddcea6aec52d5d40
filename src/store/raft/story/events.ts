import type { MemberId } from "../../../lib/base/index.ts";
import type { Decision } from "../index.ts";

/** A decision of one member. `atMs` is the time on its wall clock. A repeated one has a `count`, and the time of its last repetition. */
export type QuorumEvent = Decision<string> & {
  readonly member: string;
  readonly atMs: number;
  readonly count?: number;
  readonly lastMs?: number;
};

type FieldOf<Union> = Union extends unknown ? keyof Union : never;
type FieldType = "member" | "members" | "number" | "boolean" | "string";

const FIELD_TYPES: Readonly<Record<Exclude<FieldOf<QuorumEvent>, "kind">, FieldType>> = {
  member: "string",
  term: "number",
  leader: "member",
  candidate: "member",
  other: "member",
  peer: "member",
  voters: "members",
  reason: "string",
  change: "string",
  preVote: "boolean",
  isTransfer: "boolean",
  hasObjection: "boolean",
  bySnapshot: "boolean",
  firstIndex: "number",
  lastIndex: "number",
  lastTerm: "number",
  atMs: "number",
  count: "number",
  lastMs: "number",
};
const FIELDS = Object.entries(FIELD_TYPES);

const MEMBER_FIELDS = FIELDS.filter(([, type]) => type === "member" || type === "members");

function mapMembers<Member>(decision: Decision<Member>, nameOf: (member: Member) => string): Decision<string> {
  const named: Record<string, unknown> = { ...decision };
  for (const [field, type] of MEMBER_FIELDS) {
    const value = named[field];
    if (value !== undefined) named[field] = type === "member" ? nameOf(value as Member) : (value as readonly Member[]).map(nameOf).sort();
  }
  return named as Decision<string>;
}

/** Replaces the IDs of members by their names. */
export const nameDecision = (decision: Decision, nameOf: (id: MemberId) => string): Decision<string> => mapMembers(decision, nameOf);

/** A member has no name until it first starts, so earlier events have its ID. `names` maps hexadecimal IDs to names. */
export const resolveNames = (event: QuorumEvent, names: ReadonlyMap<string, string>): QuorumEvent => ({
  ...event,
  ...mapMembers<string>(event, (member) => names.get(member) ?? member),
});

/** Returns the member that reports the event, and all that the event names. */
export function listMentioned(event: QuorumEvent): readonly string[] {
  const fields = event as Readonly<Record<string, unknown>>;
  return [event.member, ...MEMBER_FIELDS.flatMap(([field]) => (fields[field] ?? []) as string | readonly string[])];
}

/** Returns the fields of a log line, from which `parseEventFields` restores the event. */
export function toEventFields({ kind, ...rest }: QuorumEvent): Readonly<Record<string, string | number | boolean>> {
  return { raft: kind, ...rest, ...("voters" in rest && { voters: rest.voters.join() }) } as Record<string, string | number | boolean>;
}

/** Returns undefined for the fields of any other log line. */
export function parseEventFields(fields: ReadonlyMap<string, string>): QuorumEvent | undefined {
  if (!["raft", "member", "term", "atMs"].every((field) => fields.has(field))) return undefined;
  const event: Record<string, unknown> = { kind: fields.get("raft") };
  for (const [field, type] of FIELDS) {
    const text = fields.get(field);
    if (text === undefined) continue;
    event[field] = { member: text, string: text, members: text.split(","), number: Number(text), boolean: text === "true" }[type];
  }
  return event as QuorumEvent;
}

const IDENTIFYING_FIELDS = ["kind", ...Object.keys(FIELD_TYPES).filter((field) => !["atMs", "count", "lastMs"].includes(field))];
/** Repetitions of one decision have the same key. */
export const keyOf = (event: QuorumEvent): string => JSON.stringify(event, IDENTIFYING_FIELDS);

/** Joins what several sources know about one member, such as its log file and its memory. An event keeps its place, and its highest count. */
export function mergeEvents(events: readonly QuorumEvent[]): readonly QuorumEvent[] {
  const merged = new Map<string, QuorumEvent>();
  for (const event of events) {
    const id = `${event.atMs} ${keyOf(event)}`;
    if ((event.count ?? 1) >= (merged.get(id)?.count ?? 1)) merged.set(id, event);
  }
  return [...merged.values()];
}
