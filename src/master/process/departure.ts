import { DRAIN_MS_MAX, LOAD_BALANCER_DELAY_MS } from "../../cluster/limits/index.ts";
import { connectedMajority } from "../../cluster/processes/index.ts";
import { pause, resolvesWithin } from "../../lib/host/index.ts";
import type { StoreMember } from "../../store/etcd/member/index.ts";
import { type ClientPort, OpenEndedCalls } from "../../store/etcd/rpc/index.ts";
import type { VipManager } from "../held-front/index.ts";
import type { ApiThread } from "./api/api-thread-host.ts";

export interface DepartureParts {
  readonly member: StoreMember;
  readonly clientPorts: readonly ClientPort[];
  readonly thread: ApiThread | undefined;
  readonly vipManager: Pick<VipManager, "prepareToLeave"> | undefined;
  readonly findDelayMs: () => Promise<number>;
  /** Stops what uses the member from within this process: the API thread, the virtual IP and the backups. */
  readonly stopServices: () => Promise<unknown>;
}

/** How often a departure looks whether only the callers that wait for it are still connected. */
const CALLERS_CHECK_MS = 20;
/** Finding the delay may take a DNS lookup, which must not hold up a stop. */
const FIND_DELAY_MS_MAX = 1_000;

/**
 * The one way in which a master leaves its clients, whether it is stopped, restarted or removed. Its member keeps running meanwhile,
 * because the calls in progress need it:
 *
 * 1. The master reports itself unready and hands over its leadership. It keeps serving for its shutdown delay, if it has one.
 * 2. It hands over its Leases. Its ports accept no more connections, and tell their clients to move.
 * 3. Watches and other calls that wait by design are ended, so that they resume at another master.
 * 4. It waits until the remaining calls have finished, and with them their connections.
 */
export class Departure {
  readonly #parts: DepartureParts;
  readonly openEndedCalls: OpenEndedCalls;
  #leaving: Promise<void> | undefined;
  /** The number of callers that wait for the departure on a connection to a client port. */
  #connectedCallers = 0;

  constructor(parts: DepartureParts) {
    this.#parts = parts;
    this.openEndedCalls = new OpenEndedCalls(parts.member.parts.host.clock);
  }

  get hasBegun(): boolean {
    return this.#leaving !== undefined;
  }

  /** Resolves when the master serves no clients any more. It cannot be undone, and further calls return the same promise. */
  leave({ usesClientPort = false } = {}): Promise<void> {
    if (usesClientPort) this.#connectedCallers++;
    this.#leaving ??= this.#leave();
    return this.#leaving;
  }

  async #leave(): Promise<void> {
    const { member, clientPorts, thread, vipManager, stopServices } = this.#parts;
    const { clock, log } = member.parts.host;
    const handedOver = member.handOver();
    const outage = watchForOutage(member);
    await this.#serveWhileUnready(outage.began);
    const apiDrained = vipManager === undefined ? thread?.drain() : vipManager.prepareToLeave().then(() => thread?.drain());
    await Promise.all(clientPorts.map((port) => port.acceptBacklog()));
    const waitEnded = new AbortController();
    const isOnlyMember = member.state.members.list().every(({ id }) => id === member.id);
    const portsDrained = Promise.race([
      Promise.all(clientPorts.map((port) => port.drain({ isOnlyMember }))),
      this.#untilOnlyCallersRemain(waitEnded.signal),
    ]);
    this.openEndedCalls.endAll();
    const drained = Promise.all([portsDrained, apiDrained]);
    const isOver = await resolvesWithin(Promise.race([drained, outage.began]), DRAIN_MS_MAX, clock).finally(() => {
      outage.stop();
      waitEnded.abort();
    });
    if (!isOver) log.warn("stopping with unfinished calls, or with clients that did not disconnect", { waitedMs: DRAIN_MS_MAX });
    await Promise.all([handedOver, stopServices()]);
  }

  /** A load balancer sends new connections here until its checks have failed. A removed member could not complete their calls. */
  async #serveWhileUnready(outageBegan: Promise<void>): Promise<void> {
    const { member, thread, findDelayMs } = this.#parts;
    const { clock, log } = member.parts.host;
    if (member.state.members.wasRemoved(member.id)) return;
    const finding = findDelayMs();
    const delayMs = (await resolvesWithin(finding, FIND_DELAY_MS_MAX, clock)) ? await finding : LOAD_BALANCER_DELAY_MS;
    if (delayMs === 0) return;
    thread?.reportUnready();
    log.info("reporting unready, and serving until the shutdown delay is over", { delayMs });
    await resolvesWithin(outageBegan, delayMs, clock);
  }

  async #untilOnlyCallersRemain(waitEnded: AbortSignal): Promise<void> {
    const { member, clientPorts } = this.#parts;
    const countConnections = (): number => clientPorts.reduce((sum, port) => sum + port.countConnections(), 0);
    do await pause(member.parts.host.clock, CALLERS_CHECK_MS, waitEnded);
    while (!waitEnded.aborted && (this.#connectedCallers === 0 || countConnections() > this.#connectedCallers));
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
