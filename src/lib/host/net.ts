import type { Bytes } from "../base/index.ts";

/** A connection between two members, the same for both sides: transfers whole frames in order, each at most once, until it closes. */
export interface Link {
  /**
   * Queues a frame. Returns "full" when more than LINK_QUEUE_BYTES_MAX are queued: the frame is dropped and the caller decides what to do.
   */
  send(frame: Bytes): "sent" | "full" | "closed";
  /** @internal True if `send` never reads a frame after it has returned, so that the sender may reuse the buffer. */
  readonly copiesFrames?: boolean;
  close(): void;
}

export interface LinkHandlers {
  /** The receiver owns `frame`. Called from the event loop, never inside `send`. */
  onFrame(frame: Bytes): void;
  /** Called once, also for a link that never opened. */
  onClose(reason: string): void;
  /** Called before `onOpen` if the listener is on this machine and may take up to `limitMs` to check the dialler's user. */
  onQueued?(limitMs: number): void;
  /** The other side accepted the link. */
  onOpen?(): void;
}

/** Connections between members. The dialling side first sends a hello frame; etcd/peer defines the protocol. */
export interface Net {
  /** Opens a link to `address` (a peer URL). The handlers learn when it closes; the caller must dial again. */
  dial(address: string, handlers: LinkHandlers): Link;
  /** Listens for links; `accept` is called for each one and returns its handlers. */
  listen(address: string, accept: (link: Link) => LinkHandlers): Promise<{ close(): Promise<void> }>;
}

/** A network that never connects, for a member without peers. */
export const NO_NET: Net = { dial: () => ({ send: () => "closed", close: () => {} }), listen: async () => ({ close: async () => {} }) };
