import { type CallContext, EtcdError } from "../api/index.js";
import type { Health } from "./health.js";

export interface RequireLeaderPort {
  readonly health: Pick<Health, "isLeftBehind" | "onChange">;
  /** No leader has been known for an election timeout. */
  readonly leaderless: boolean;
}

type Method = (context: CallContext, ...rest: never[]) => unknown;

/**
 * etcd's `require-leader`, for all calls: with it a client asks to be sent away by a member that cannot serve, instead of waiting there.
 * Watch streams that are open are ended by `WatchStreams`; a stream of renewals ends with its first refusal.
 */
export class LeaderRule {
  readonly #member: RequireLeaderPort;
  /** Ends a call that is waiting. */
  readonly #waiting = new Set<(error: EtcdError) => void>();

  constructor(member: RequireLeaderPort) {
    this.#member = member;
    member.health.onChange(() => {
      // A write may still be committed, so it must not get the error of a call that was refused.
      if (member.health.isLeftBehind) for (const end of [...this.#waiting]) end(new EtcdError("timeoutConnectionLost"));
    });
  }

  /** Puts the rule in front of every method that `prototype` has. `streams`: those that return no promise. */
  guard(api: object, prototype: object, streams: readonly string[] = []): void {
    for (const name of Object.getOwnPropertyNames(prototype)) {
      if (name === "constructor") continue;
      const method = (Reflect.get(api, name) as Method).bind(api);
      const ruled = streams.includes(name) ? this.#stream(method) : this.#unary(method);
      const value: Method = (context, first, second) => (context.requireLeader ? ruled : method)(context, first, second);
      Object.defineProperty(api, name, { value, writable: true, configurable: true });
    }
  }

  #refuse(): void {
    if (this.#member.leaderless || this.#member.health.isLeftBehind) throw new EtcdError("noLeader");
  }

  #stream(method: Method): Method {
    return (...args) => {
      this.#refuse();
      return method(...args);
    };
  }

  #unary(method: Method): Method {
    return (...args) =>
      new Promise((resolve, reject) => {
        this.#refuse();
        const answer = Promise.resolve(method(...args));
        this.#waiting.add(reject);
        answer.then(resolve, reject).finally(() => this.#waiting.delete(reject));
      });
  }
}
