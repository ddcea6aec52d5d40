import type { Side } from "../table/index.ts";

/** Says whose connection this is. */
export interface Party {
  readonly side: Side;
  readonly instance: string;
}

/** "failed" is a server's error or a lost connection. "cancelled" means that the client gave up, usually at its deadline. */
export type Outcome = "answered" | "failed" | "cancelled" | "waiting";

export type Expectation =
  /** The whole response is due at once. */
  | "response"
  /** The first response is due at once, and the stream then stays open. */
  | "opening"
  /** This is one request on a keep-alive stream. */
  | "renewal"
  /** This is the wait of an open watch or of a lock for an event that has happened. Only the masters' journals show it. */
  | "event"
  /** Nothing is due, as for a lock that another client holds. */
  | "nothing";

export interface Call extends Party {
  readonly agent: string;
  /** A gRPC method such as "Put", or an HTTP method with its resource. */
  readonly method: string;
  /** This is the first key of a call to the store, or the namespace and name of an object. It is "" if there is none. */
  readonly key: string;
  /** A probe addresses one member by design, to learn its state. Its wait or its failure is no outage of the client. */
  readonly isProbe: boolean;
  readonly isGrpc: boolean;
  /** This is true if the request has a `grpc-timeout` header. Plain HTTP requests carry no deadline. */
  readonly hasDeadline: boolean;
  readonly expects: Expectation;
  /** This is "" if the master that accepted the connection is unknown. */
  readonly master: string;
  readonly startMs: number;
  readonly firstResponseMs: number | undefined;
  /** For a call that is still waiting, this is the time of the report. */
  readonly endMs: number;
  readonly outcome: Outcome;
}

/** This stands for the method of a call that waits for a handshake. */
export const CONNECTING = "a connection";

/** Returns how long the client waited for something that was due. */
export const waitOf = ({ expects, startMs, endMs }: Call): number => (expects === "nothing" ? 0 : endMs - startMs);

export const toPartyKey = ({ side, instance }: Party): string => `${side}\n${instance}`;

/** A connection begins when its master first responds. It is "lost" if the master closed or reset it. */
export interface ConnectionEvent extends Party {
  readonly kind: "opened" | "closed" | "lost";
  readonly atMs: number;
  /** The User-Agent of its last call, or "" if it had none. */
  readonly agent: string;
}

export interface Period {
  readonly startMs: number;
  readonly endMs: number;
}

/** The relay reports this several times a second. */
export interface RelayBatch {
  readonly atMs: number;
  readonly ended: readonly Call[];
  readonly waiting: readonly Call[];
  readonly connections: readonly ConnectionEvent[];
  /** In these periods, the relay's own timer did not fire, so the machine was stalled. */
  readonly stalls: readonly Period[];
  /** Each text says why some traffic was not recorded. */
  readonly notSeen: readonly string[];
  /** Counts the connections that the relay accepted and had to reset, because their master had just closed its port. */
  readonly ownResets: number;
  /** Each text says why a local user's connection was refused. */
  readonly refusals: readonly string[];
}
