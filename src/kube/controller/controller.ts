import { resolvesWithin } from "../../lib/host/index.ts";
import type { ApiObject } from "../api/index.ts";
import { CoreEventRecorder, LeaseElection } from "../client/index.ts";
import { Caches } from "./caches.ts";
import { STOP_MS_MAX } from "./limits.ts";
import { ControllerMetrics } from "./metrics.ts";
import { resolveOptions, type Settings } from "./options.ts";
import { type ProbeServer, serveProbes } from "./probes.ts";
import type { Controller, ControllerOptions } from "./types.ts";
import { runTerm } from "./workers.ts";

function createElection({ election, client, log, name, namespace }: Settings, lead: (term: AbortSignal) => Promise<void>) {
  if (election === undefined) return undefined;
  const suffix = [0, 1].map(() => client.context.random.uint32().toString(36)).join("");
  return new LeaseElection({
    client,
    log,
    name,
    namespace: election.namespace ?? namespace ?? client.defaultNamespace,
    identity: `${name}_${suffix}`,
    leaseMs: election.leaseDuration,
    renewDeadlineMs: election.renewDeadline,
    retryPeriodMs: election.retryPeriod,
    // The fence is not used, because Kubernetes does not check it.
    lead: (_, term) => lead(term),
  });
}

/** Starts a controller with its caches, queue and leader election. Throws a TypeError for invalid options. */
export function startController<T extends ApiObject, const W extends readonly ApiObject[] = []>(
  options: ControllerOptions<T, W>,
): Controller {
  const settings = resolveOptions(options);
  const { client, log, name, syncTimeout } = settings;
  const caches = new Caches(settings);
  const events = new CoreEventRecorder({ client, log, component: name });
  const metrics = new ControllerMetrics(name, client.clock);
  const stopped = new AbortController();
  const parts = { settings, caches, events, metrics, isLeader: () => isLeader() };
  const election = createElection(settings, (term) => runTerm(parts, AbortSignal.any([term, stopped.signal])));
  let isReady = false;
  let probes: ProbeServer | undefined;
  let working: Promise<void> | undefined;
  const isLeader = (): boolean => isReady && !stopped.signal.aborted && (election?.isLeader ?? true);

  let stopping: Promise<void> | undefined;
  const shutDown = async (): Promise<void> => {
    stopped.abort();
    client.closed.removeEventListener("abort", stop);
    // The Lease is released only after the last reconciliation has returned.
    const finished = Promise.all([working, election?.stop()]);
    if (!(await resolvesWithin(finished, STOP_MS_MAX, client.clock)))
      log.warn("the Lease could not be released in time, and is left to expire");
    await Promise.all([caches.factory.stop(), events.stop()]);
    probes?.close();
  };
  const stop = (): Promise<void> => {
    stopping ??= shutDown();
    return stopping;
  };

  const start = async (): Promise<void> => {
    client.closed.throwIfAborted();
    client.closed.addEventListener("abort", stop);
    if (settings.listen !== undefined)
      probes = await serveProbes(settings.listen, { isReady: () => isReady, readMetrics: () => metrics.toText(isLeader()) });
    if (stopped.signal.aborted) return probes?.close();
    caches.factory.start();
    await caches.factory.synced({ timeout: syncTimeout });
    isReady = true;
    if (election === undefined) working = runTerm(parts, stopped.signal);
    else election.start();
  };
  const ready = start().catch(async (error: unknown) => {
    // To stop a controller before it is ready is no failure.
    if (stopped.signal.aborted) return;
    await stop();
    throw error;
  });

  return {
    ready,
    get isLeader() {
      return isLeader();
    },
    get port() {
      return probes?.port;
    },
    stop,
    [Symbol.asyncDispose]: stop,
  };
}
