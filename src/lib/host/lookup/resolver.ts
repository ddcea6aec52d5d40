import dns, { type LookupAddress } from "node:dns";
import { canStartHelper, Helper } from "./helper.ts";
import type { Outcome, Query } from "./helper-program.ts";
import { HELPER_RETRY_MS, HELPERS_MAX } from "./limits.ts";

/** This is Node's own function, taken before `replaceNodeLookup` can replace it. */
export const nodeLookup = dns.lookup;

/** Distributes the lookups of one thread over its helpers. Callers that need the same name at the same time share one lookup. */
export class Resolver {
  readonly #pending = new Map<string, Promise<Outcome>>();
  #helpers: Helper[] = [];
  #nextStartMs = 0;

  /** No result is cached, so a host that has a new address is found by the next lookup. */
  async resolve(query: Query): Promise<LookupAddress[]> {
    const key = JSON.stringify(query);
    const pending = this.#pending.get(key) ?? this.#run(query).finally(() => this.#pending.delete(key));
    this.#pending.set(key, pending);
    const outcome = await pending;
    // Each caller gets its own error and addresses, because Node.js changes them.
    if ("error" in outcome) throw Object.assign(new Error(outcome.error.message), outcome.error, { hostname: query.hostname });
    return outcome.addresses.map((address) => ({ ...address }));
  }

  async #run(query: Query): Promise<Outcome> {
    this.#helpers = this.#helpers.filter((helper) => !helper.hasEnded);
    const free = this.#helpers.find((helper) => !helper.isFull);
    if (free === undefined && this.#helpers.length >= HELPERS_MAX) return temporaryFailure(query, "too many names are being looked up");
    const helper = free ?? this.#startHelper();
    if (helper === undefined) return lookupInProcess(query);
    const outcome = await helper.ask(query);
    if (outcome !== undefined) return outcome;
    if (helper.hasStarted) return temporaryFailure(query, "the lookup process has ended");
    this.#postponeStarts();
    return lookupInProcess(query);
  }

  #startHelper(): Helper | undefined {
    if (!canStartHelper() || performance.now() < this.#nextStartMs) return undefined;
    try {
      const helper = new Helper();
      this.#helpers.push(helper);
      return helper;
    } catch {
      this.#postponeStarts();
      return undefined;
    }
  }

  #postponeStarts(): void {
    this.#nextStartMs = performance.now() + HELPER_RETRY_MS;
  }
}

const temporaryFailure = ({ hostname }: Query, reason: string): Outcome => ({
  error: { message: `getaddrinfo EAI_AGAIN ${hostname} (${reason})`, code: "EAI_AGAIN", syscall: "getaddrinfo" },
});

/** Without a helper, names still resolve, but several slow ones delay the others. */
const lookupInProcess = ({ hostname, options }: Query): Promise<Outcome> =>
  new Promise((resolve) => {
    nodeLookup(hostname, { ...options, all: true }, (error, addresses) => resolve(error === null ? { addresses } : { error }));
  });
