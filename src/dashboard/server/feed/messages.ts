import type { ClientsFrame } from "./clients.ts";
import type { QuorumFrame } from "./quorum.ts";
import type { RequestsFrame } from "./requests.ts";
import type { StoreFrame } from "./store.ts";

/** Subprotocol of the WebSocket. A page that was built with another version loads itself again. */
export const FEED_PROTOCOL = "trimast.feed.v1";

/** States of a master that change by themselves, by topic. A new one is a row here, and its source in the master. */
export interface States {
  readonly quorum: QuorumFrame;
  readonly store: StoreFrame;
  readonly requests: RequestsFrame;
  readonly clients: ClientsFrame;
}
type StateTopics = {
  readonly [T in keyof States]: { readonly args: Readonly<Record<never, never>>; readonly data: States[T] };
};
/** What can be followed: arguments, and what arrives. Frames of a state replace each other, so a slow page misses some; pieces never get lost. */
export interface Topics extends StateTopics {
  /** The body of GET `path` of the API, piece by piece: a watch, or a log that is followed. */
  readonly get: { readonly args: { readonly path: string; readonly accept?: string }; readonly data: Uint8Array };
}
export type Topic = keyof Topics;

export type ToMaster =
  | { readonly [T in Topic]: { readonly op: "open"; readonly id: number; readonly topic: T; readonly args: Topics[T]["args"] } }[Topic]
  | { readonly op: "close"; readonly id: number };

export type ToPage =
  /** The first message: which master answers. */
  | { readonly op: "hello"; readonly master: string; readonly version: string; readonly atMs: number }
  /** The master is alive, although there may be nothing that this page follows or may read. */
  | { readonly op: "alive" }
  | { readonly op: "data"; readonly id: number; readonly data: Topics[Topic]["data"] }
  /** Nothing more comes: the answer is complete (200), or was refused with this code and text. */
  | { readonly op: "end"; readonly id: number; readonly code: number; readonly message: string };
