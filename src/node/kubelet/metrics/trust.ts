import type { RestClient } from "../../../kube/client/index.ts";
import type { Clock, Log, Timer } from "../../../lib/host/index.ts";
import type { FrontProxy } from "../access/credentials.ts";
import { readTrust } from "../access/trust.ts";
import { TEND_MS } from "./limits.ts";

interface TrustOptions {
  readonly client: RestClient;
  readonly clock: Clock;
  readonly log: Log;
}

/** Follows the front proxies that the API tells its servers to trust. */
export class Trust {
  readonly #o: TrustOptions;
  readonly #onChange: () => void;
  authorities: readonly string[] = [];
  #timer: Timer | undefined;
  #stopped = false;
  proxy: FrontProxy | undefined;
  constructor(options: TrustOptions, onChange: () => void) {
    this.#o = options;
    this.#onChange = onChange;
  }
  async read(): Promise<void> {
    const trust = await readTrust(this.#o.client);
    const before = this.authorities;
    this.proxy = trust?.proxy;
    this.authorities = trust?.authorities ?? [];
    if (this.authorities.join("") !== before.join("")) this.#onChange();
  }
  async begin(): Promise<void> {
    await this.read().catch(({ message }: Error) => this.#o.log.debug("cannot read the front proxy's authority", { why: message }));
    if (!this.#stopped) this.#timer = this.#o.clock.after(TEND_MS, () => void this.begin());
  }
  stop(): void {
    this.#stopped = true;
    this.#timer?.cancel();
  }
}
