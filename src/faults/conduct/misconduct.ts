import type { ClientEvent } from "../table/index.ts";

/** The rules that a client can break. Each is named after the misconduct that it forbids. */
export type MisconductRule =
  /** The client deleted an object that had been recreated since it last saw it. */
  | "deleted unseen"
  /** The client overwrote a version of an object that it had not received. */
  | "overwrote unseen"
  /** The client wrote after another replica had taken over its leader-election Lease. */
  | "wrote without its Lease"
  /** The client resumed a watch from too old a revision, and received events twice. */
  | "resumed too early"
  /** The client resumed a watch from too new a revision, and missed an event. */
  | "resumed too late"
  /** The client retried a failing write without backoff. */
  | "retried without waiting";

/** One violation of a rule by one client. The rules apply to every client, whatever its purpose. */
export interface Misconduct {
  readonly rule: MisconductRule;
  readonly user: string;
  readonly resource: string;
  /** Describes what the client did, as a sentence without its subject. For example, it may begin with "overwrote version 7 of". */
  readonly text: string;
  readonly atMs: number;
}

export type MisconductDetails = Pick<Misconduct, "rule" | "text">;

export type EventOf<Kind extends ClientEvent["kind"]> = Extract<ClientEvent, { readonly kind: Kind }>;

export const formatObjectPath = ({ resource, name, changed }: EventOf<"write">): string =>
  [resource, name || changed[0]?.name].filter(Boolean).join("/");
