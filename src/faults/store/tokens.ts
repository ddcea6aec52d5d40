import type { CallContext } from "../../store/etcd/api/index.ts";
import type { Injector } from "../injector/index.ts";
import { describeStoreCall } from "./subjects.ts";

/**
 * Implements the injected fault `token-expire`, which makes the store reject a client's auth token, to test that the
 * client logs in again. A token stays invalid until the fault ends. As with etcd's simple tokens, each member has its
 * own set.
 */
export class ExpiredTokens {
  readonly #injector: Injector;
  readonly #instance: string | undefined;
  readonly #expired = new Set<string>();
  #lastToken: string | undefined;

  constructor(injector: Injector, instance: string | undefined) {
    this.#instance = instance;
    this.#injector = injector;
  }

  /**
   * Returns whether the call's token must be rejected, either because it has already expired or because a fault expires
   * it now.
   */
  shouldReject(user: string, context: CallContext): boolean {
    const { token } = context;
    if (token === undefined) return false;
    if (this.#expired.has(token)) return true;
    const requestAttributes = describeStoreCall({ user, context, instance: this.#instance }, "authenticate");
    if (token !== this.#lastToken) this.#injector.record(requestAttributes, { kind: "new token" });
    this.#lastToken = token;
    // `take` returns the matching fault, if any, and counts it as used.
    const activeFault = this.#injector.take("token", requestAttributes);
    if (activeFault === undefined) return false;
    this.#expired.add(token);
    activeFault.whenEnded(() => this.#expired.delete(token));
    return true;
  }
}
