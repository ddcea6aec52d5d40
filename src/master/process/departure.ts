import { DRAIN_MS_MAX } from "../../cluster/limits/index.js";
import { connectedMajority } from "../../cluster/processes/index.js";
import { resolvesWithin } from "../../lib/host/index.js";
import type { StoreMember } from "../../store/etcd/member/index.js";
import { type ClientPort, OpenEndedCalls } from "../../store/etcd/rpc/index.js";
import type { VipManager } from "../held-front/index.js";
import type { ApiThread } from "./api/api-thread-host.js";

export interface DepartureParts {
  readonly member: StoreMember;
  readonly clientPorts: readonly ClientPort[];
  readonly thread: ApiThread | undefined;
  readonly vipManager: Pick<VipManager, "prepareToLeave"> | undefined;
  /** Stops what uses the member from within this process: the API thread, the virtual IP and the backups. */
  readonly stopServices: () => Promise<unknown>;
}

/**
 * The one way in which a master leaves its clients, whether it is stopped, restarted or removed. Its member keeps running meanwhile,
 * because the calls in progress need it:
 *
 * 1. The master reports itself unready, and hands over its leadership and its Leases.
 * 2. Its ports accept no more connections, and tell their clients to move.
 * 3. Watches and other calls that wait by design are ended, so that they resume at another master.
 * 4. It waits until the remaining calls have finished, and with them their connections.
 */
export class Departure {
  readonly #parts: DepartureParts;
  readonly openEndedCalls: OpenEndedCalls;
  #leaving: Promise<void> | undefined;

  constructor(parts: DepartureParts) {
    this.#parts = parts;
    this.openEndedCalls = new OpenEndedCalls(parts.member.parts.host.clock);
  }

  get hasBegun(): boolean {
    return this.#leaving !== undefined;
  }

  /** Resolves when the master serves no clients any more. It cannot be undone, and further calls return the same promise. */
  leave(): Promise<void> {
    this.#leaving ??= this.#leave();
    return this.#leaving;
  }

  async #leave(): Promise<void> {
    const { member, clientPorts, thread, vipManager, stopServices } = this.#parts;
    const { clock, log } = member.parts.host;
    const handedOver = member.handOver();
    const apiDrained = vipManager === undefined ? thread?.drain() : vipManager.prepareToLeave().then(() => thread?.drain());
    const drained = Promise.all([...clientPorts.map((port) => port.drain()), apiDrained]);
    this.openEndedCalls.endAll();
    const outage = watchForOutage(member);
    const isOver = await resolvesWithin(Promise.race([drained, outage.began]), DRAIN_MS_MAX, clock).finally(outage.stop);
    if (!isOver) log.warn("stopping with unfinished calls, or with clients that did not disconnect", { waitedMs: DRAIN_MS_MAX });
    await Promise.all([handedOver, stopServices()]);
  }
}

/** Calls cannot finish on a member without a quorum, so there is nothing to wait for. */
function watchForOutage(member: StoreMember): { readonly began: Promise<void>; stop(): void } {
  let subscriptions: readonly { stop(): void }[] = [];
  const began = new Promise<void>((resolve) => {
    const check = (): void => {
      // A member that is only behind or slow, as under load, still completes its calls.
      if (member.stopped || member.health.sickness === "noLeader" || connectedMajority(member).length === 0) resolve();
    };
    subscriptions = [member.onLinkLost(check), member.health.onChange(check)];
    check();
  });
  const stop = (): void => {
    for (const subscription of subscriptions) subscription.stop();
  };
  return { began, stop };
}
