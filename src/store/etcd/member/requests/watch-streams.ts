import type { Mvcc } from "../../../mvcc/types.ts";
import { type CallContext, EtcdError, type WatchSink } from "../../api/index.ts";
import { CATCH_UP_RECORDS } from "../limits.ts";
import type { Loop } from "../loop.ts";
import type { HeaderPort } from "../ports.ts";
import { MemberWatchStream } from "./watch.ts";
import { type WatchRefusalPort, watchRefusal } from "./watch-refusal.ts";

export interface WatchStreamsPort extends HeaderPort, WatchRefusalPort {
  readonly mvcc: Mvcc;
}

/** The open watch streams, and whether watchers have changes to read that they have not seen. */
export class WatchStreams {
  readonly #member: WatchStreamsPort;
  readonly #loop: Pick<Loop, "wake">;
  readonly #streams = new Set<MemberWatchStream>();
  #isBehind = false;

  constructor(member: WatchStreamsPort, loop: Pick<Loop, "wake">) {
    this.#member = member;
    this.#loop = loop;
  }

  /** The cluster's owner can read the data directory, so no permission is checked for it. No network server passes that caller. */
  open(sink: WatchSink, caller: CallContext | "owner"): MemberWatchStream {
    const member = this.#member;
    const stream = new MemberWatchStream({
      mvcc: member.mvcc,
      sink,
      header: () => member.header(),
      wake: () => {
        this.#isBehind = true;
        this.#loop.wake();
      },
      onClose: (s) => this.#streams.delete(s),
      requireLeader: caller !== "owner" && caller.requireLeader === true,
      refusal: (request) => (member.gate.on && caller !== "owner" ? watchRefusal(member, caller, request) : undefined),
    });
    this.#streams.add(stream);
    return stream;
  }

  /** The store has new changes. */
  changed(): void {
    this.#isBehind = true;
  }
  /** Delivers a part of the history that watchers lack; the next turn goes on with the rest. */
  catchUp(): void {
    if (!this.#isBehind) return;
    this.#isBehind = this.#member.mvcc.watches.catchUp(CATCH_UP_RECORDS) === "more";
    if (this.#isBehind) this.#loop.wake();
  }
  /** A snapshot took the place of the store that they watch. */
  moveTo(mvcc: Mvcc): void {
    for (const stream of this.#streams) stream.moveTo(mvcc);
    this.#isBehind = true;
  }

  /** Ends the streams of clients that require a leader. */
  endLeaderless(): void {
    for (const stream of [...this.#streams]) if (stream.requireLeader) stream.end(new EtcdError("noLeader"));
  }
  endAll(error = new EtcdError("stopped")): void {
    for (const stream of [...this.#streams]) stream.end(error);
  }
}
