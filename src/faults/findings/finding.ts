import type { Side } from "../table/index.ts";
import type { FindingKind } from "./kinds.ts";

/** Processes that share a user and a User-Agent count as one client. */
export interface ClientId {
  readonly side: Side;
  readonly user: string;
  readonly agent?: string;
}

export const toClientId = ({ side, user, agent = "" }: ClientId): ClientId => ({ side, user, agent });
export const toClientKey = ({ side, user, agent = "" }: ClientId): string => `${side}\n${user}\n${agent}`;

export const formatClient = ({ user, agent }: ClientId): string => (agent ? `${user} (${agent.split(" ")[0]})` : user);

/** Every judge of a chaos run reports in this form. */
export interface Finding {
  readonly kind: FindingKind;
  /** A failure rests on proof. A warning is a suspicion. */
  readonly level: "failure" | "warning";
  /** This is absent if no client is to blame. */
  readonly client?: ClientId;
  /** Describes what happened, as a sentence whose subject is the client. */
  readonly text: string;
  readonly count: number;
  readonly atMs?: number;
  /** These are the indexes of the faults after whose beginning it was found. */
  readonly faults: readonly number[];
  /** It is an outage that lasted longer than `--max-wait`. */
  readonly exceedsLimit?: true;
  /** These lines belong below the text, such as the output of a failed check. */
  readonly details?: string;
}

/** One occasion of a finding about a client. */
export type Occurrence = Omit<Finding, "count" | "faults"> & Partial<Finding> & { readonly client: ClientId };

/** Says what could not be judged, and how the user can change that. */
export interface Gap {
  readonly text: string;
  readonly fix?: string;
}

/** A kind has at most this many findings for different subjects. Further ones are counted with the client's finding without a subject. */
const SUBJECTS_MAX = 1_000;

const strengthOf = ({ level, exceedsLimit }: Occurrence | Finding): number => (exceedsLimit ? 2 : Number(level === "failure"));

/** Collects one finding for each client, kind and subject. Only its occurrences with the strongest evidence count. */
export class Findings {
  readonly #faults: readonly { readonly startMs: number }[];
  readonly #byKey = new Map<string, Finding>();
  readonly #subjectCounts = new Map<FindingKind, number>();

  /** The caller appends each fault as it begins. */
  constructor(faults: readonly { readonly startMs: number }[]) {
    this.#faults = faults;
  }

  get all(): readonly Finding[] {
    return [...this.#byKey.values()];
  }

  hasFailure(client: ClientId, kind: FindingKind): boolean {
    return this.#byKey.get(`${toClientKey(client)}\n${kind}\n`)?.level === "failure";
  }

  add(occurrence: Occurrence, subject = ""): void {
    const { client, kind, atMs, count = 1 } = occurrence;
    const subjectCount = this.#subjectCounts.get(kind) ?? 0;
    const key = `${toClientKey(client)}\n${kind}\n${subjectCount < SUBJECTS_MAX ? subject : ""}`;
    const index = this.#faults.findLastIndex(({ startMs }) => atMs !== undefined && startMs <= atMs);
    const faults = occurrence.faults ?? (index < 0 ? [] : [index]);
    const existing = this.#byKey.get(key);
    if (existing === undefined) this.#subjectCounts.set(kind, subjectCount + 1);
    if (existing === undefined || strengthOf(occurrence) > strengthOf(existing))
      this.#byKey.set(key, { ...occurrence, client: toClientId(client), count, faults });
    else if (strengthOf(occurrence) === strengthOf(existing))
      this.#byKey.set(key, { ...existing, count: existing.count + count, faults: [...new Set([...existing.faults, ...faults])] });
  }
}
