import type { CallContext } from "../../store/etcd/api/index.js";
import type { Injector } from "../injector/index.js";
import { storeSubject } from "./subjects.js";

/** Holds the tokens that `token-expire` has invalidated, until the fault ends. As with etcd's simple tokens, each member has its own. */
export class ExpiredTokens {
  readonly #injector: Injector;
  readonly #expired = new Set<string>();
  #lastToken: string | undefined;

  constructor(injector: Injector) {
    this.#injector = injector;
  }

  refuses(user: string, { token }: CallContext): boolean {
    if (token === undefined) return false;
    if (this.#expired.has(token)) return true;
    const subject = storeSubject(user, "authenticate");
    if (token !== this.#lastToken) this.#injector.record(subject, { kind: "new token" });
    this.#lastToken = token;
    const armed = this.#injector.take("token", subject);
    if (armed === undefined) return false;
    this.#expired.add(token);
    armed.whenEnded(() => this.#expired.delete(token));
    return true;
  }
}
