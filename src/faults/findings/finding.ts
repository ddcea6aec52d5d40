import { COMMAND_INSTANCE, type Side, toProcessName } from "../table/index.ts";
import type { FindingKind, OutageCause } from "./kinds.ts";

export interface ClientId {
  readonly side: Side;
  /** This is the instance of a service. Only a client that bypasses the relay is known by the user of its requests. */
  readonly user: string;
  /** The User-Agent chooses the words of the advice, and identifies nobody. */
  readonly agent?: string;
}

export const toClientId = ({ side, user, agent = "" }: ClientId): ClientId => ({ side, user, agent });
export const toClientKey = ({ side, user }: ClientId): string => `${side}\n${user}`;

export const formatService = (user: string): string => (user === COMMAND_INSTANCE ? "the command" : toProcessName(user));
export const formatClient = ({ user, agent }: ClientId): string => `${formatService(user)}${agent ? ` (${agent.split(" ")[0]})` : ""}`;

/**
 * A failure rests on proof. "not judged" stands for what only the user can know, and keeps the run from passing until that is answered.
 * A warning is a flaw without proven harm. An observation is something that correct programs cause too.
 */
export const LEVELS = ["failure", "not judged", "warning", "observation"] as const;

/** Every judge of a chaos run reports in this form. */
export interface Finding {
  readonly kind: FindingKind;
  readonly cause?: OutageCause | undefined;
  readonly level: (typeof LEVELS)[number];
  /** Even `--fail-on` does not make this a failure, because it shows less than its kind says. */
  readonly isInconclusive?: boolean;
  /** This is absent if no client is to blame. */
  readonly client?: ClientId;
  /** Describes what happened, as a sentence whose subject is the client. */
  readonly text: string;
  readonly count: number;
  /** These are the times of its first and its last occurrence. */
  readonly atMs?: number;
  readonly lastMs?: number;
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
  readonly service?: string;
}

/** A kind has at most this many findings for different subjects. Further ones are counted with the client's finding without a subject. */
const SUBJECTS_MAX = 1_000;

/** Collects one finding for each client, kind, level and subject. */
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

  add(occurrence: Occurrence, subject = ""): void {
    const { client, kind, cause, level, exceedsLimit, isInconclusive, atMs, count = 1 } = occurrence;
    const subjectCount = this.#subjectCounts.get(kind) ?? 0;
    const key = [toClientKey(client), kind, cause, level, exceedsLimit, isInconclusive, subjectCount < SUBJECTS_MAX && subject].join();
    const index = this.#faults.findLastIndex(({ startMs }) => atMs !== undefined && startMs <= atMs);
    const faults = occurrence.faults ?? (index < 0 ? [] : [index]);
    if (!this.#byKey.has(key)) this.#subjectCounts.set(kind, subjectCount + 1);
    const first = this.#byKey.get(key) ?? { ...occurrence, client: toClientId(client), count: 0, faults: [] };
    const lastMs = Math.max(first.lastMs ?? 0, atMs ?? 0);
    this.#byKey.set(key, { ...first, lastMs, count: first.count + count, faults: [...new Set([...first.faults, ...faults])] });
  }
}
