import type { ClientEvent } from "../table/index.ts";
import { BackoffJudge, RETRIES_MAX } from "./backoff.ts";
import { LeaderElectionCheck, type LeaseState } from "./leader-election.ts";
import { type EventOf, formatObjectPath, type Misconduct, type MisconductDetails } from "./misconduct.ts";
import { StaleWriteCheck } from "./stale-writes.ts";
import { WatchResumptionCheck } from "./watch-resumption.ts";

// Detects misconduct: common bugs of Kubernetes and etcd clients, such as overwriting a version that the client never read, or retrying
// without backoff. The input is the journal in which the servers record each client's requests and the watch events sent to it.

/** Checks the recorded events of all clients, in order. Misconduct is reported only if the events prove it. */
export class MisconductDetector {
  readonly #checksByUser = new Map<string, ClientChecks>();
  readonly #leases = new Map<string, LeaseState>();

  check(event: ClientEvent): Misconduct | undefined {
    const { user, resource, atMs } = event;
    if (event.kind === "restarted") this.#checksByUser.delete(user);
    const checks = this.#checksByUser.get(user) ?? new ClientChecks(this.#leases);
    this.#checksByUser.set(user, checks);

    const details = checks.check(event);
    checks.record(event);
    return details && { ...details, user, resource, atMs };
  }
}

/** Holds the state of all checks for one client process. */
class ClientChecks {
  readonly #staleWrites = new StaleWriteCheck();
  readonly #watchResumption = new WatchResumptionCheck();
  readonly #leaderElection: LeaderElectionCheck;
  readonly #backoff = new BackoffJudge();

  constructor(leases: Map<string, LeaseState>) {
    this.#leaderElection = new LeaderElectionCheck(leases);
  }

  check(event: ClientEvent): MisconductDetails | undefined {
    if (event.kind === "watch opened") return this.#watchResumption.check(event);
    if (event.kind !== "write") return undefined;

    let details: MisconductDetails | undefined;
    if (event.outcome === "failed") details = this.#checkRetryRate(event);
    if (event.outcome === "stored") details = this.#staleWrites.check(event);
    return details ?? this.#leaderElection.check(event);
  }

  record(event: ClientEvent): void {
    this.#staleWrites.record(event);
    this.#watchResumption.record(event);
    if (event.kind === "write") this.#leaderElection.record(event);
  }

  #checkRetryRate(write: EventOf<"write">): MisconductDetails | undefined {
    // In the Kubernetes API, a create request is recorded without a name, so its retries cannot be told from other creations.
    if (write.side === "api" && write.name === "") return undefined;

    const request = `${write.verb} ${formatObjectPath(write)}`;
    const key = `${request} ${write.subresource}`;
    if (!this.#backoff.addFailure(key, write.atMs)?.isProven) return undefined;
    this.#backoff.forget(key);
    return { rule: "retried without waiting", text: `repeated "${request}" ${RETRIES_MAX} times within a second while it failed` };
  }
}
