import type { Links } from "../../cluster/processes/index.ts";
import type { Loop } from "../../cluster/settings/index.ts";
import type { RunningApiServer } from "../../control-plane/apiserver/index.ts";
import {
  type CertificateSigner,
  type ControllersOptions,
  type MasterNames,
  startControllers,
} from "../../control-plane/controllers/index.ts";
import { type Profiles, type RunningScheduler, startScheduler } from "../../control-plane/scheduler/index.ts";
import {
  type ElectionOptions,
  type LoopbackHandle,
  type LoopbackUser,
  LoopMetrics,
  loopbackTransport,
  loopbackUser,
  RestClient,
  serviceAccountUser,
} from "../../kube/client/index.ts";
import type { Host } from "../../lib/host/index.ts";
import { type AddonsOptions, startAddons } from "./addons.ts";
import { watchLeaseReleases } from "./handover.ts";
import { type RunningLoop, runPerRelease } from "./per-release.ts";
import { type RegistryPlace, startRegistry } from "./registry.ts";
import { readSchedulerConfig } from "./scheduler-config.ts";

/** The shipped declaration of `RunningApiServer` leaves this member out, so it cannot be picked from there. */
interface BookmarkSource {
  sendBookmarks(): Promise<number | undefined>;
}
export interface LoopsOptions {
  readonly loops: readonly Loop[];
  readonly api: Pick<RunningApiServer, "server" | "ready" | "release" | "serve" | "measure" | "signToken"> & BookmarkSource;
  readonly host: Pick<Host, "clock" | "random" | "log">;
  /** This master's: the identity with which it stands for election. */
  readonly name: string;
  readonly links: Links;
  /** How often the holder renews its Lease, and when it counts as dead. Default: Kubernetes' times. */
  readonly election?: Pick<ElectionOptions, "leaseMs" | "renewDeadlineMs" | "retryPeriodMs">;
  /** This is read on every use, because it can change. */
  readonly caPem: string;
  /** Calls `run` when `caPem` has changed. Returns a function that unsubscribes. */
  readonly onCaPem?: (run: () => void) => () => void;
  readonly signer: CertificateSigner | undefined;
  readonly masters?: () => MasterNames;
  /** Absent: bootstrap tokens do not sign the ConfigMap cluster-info. */
  readonly signContent?: NonNullable<Parameters<typeof startControllers>[0]["controllers"]>["signContent"];
  /** File of a KubeSchedulerConfiguration. */
  readonly schedulerConfig?: string;
  /** Without it there are no images. */
  readonly registry?: RegistryPlace;
  /** Without it, nodes get no volumes, addresses or metrics. */
  readonly addons?: AddonsOptions["api"];
}
export interface RunningLoops {
  /** While a master has stepped aside, its controllers and scheduler stop immediately and do not campaign. */
  setSuspended(isAside: boolean): void;
  stop(): Promise<void>;
}

const SYSTEM = "kube-system";

interface LoopContext {
  readonly options: LoopsOptions;
  readonly clock: Host["clock"];
  readonly log: Host["log"];
  readonly random: Host["random"];
  readonly identity: string;
  readonly metrics: LoopMetrics;
  readonly sendBookmarks: BookmarkSource["sendBookmarks"];
  readonly election: LoopsOptions["election"] & Required<Pick<ElectionOptions, "isGone" | "isAlive" | "isUnfit">>;
  /** A client that enters this master's apiserver as the given user. */
  client(identity: LoopbackUser, userAgent: string): RestClient;
}

/** How each loop of `COMPONENTS` starts. */
const STARTS: Readonly<Record<Loop, (context: LoopContext) => RunningLoop>> = {
  scheduler: ({ options, client, ...common }) => {
    const as = client(loopbackUser("system:kube-scheduler"), "kube-scheduler");
    const settings = { ...common, ...profilesOf(options), client: as };
    let scheduler: RunningScheduler | undefined;
    options.api.measure(() => scheduler?.families() ?? []);
    return runPerRelease(options.api.release, (release) => (scheduler = startScheduler({ ...settings, release })));
  },
  controllers: ({ options, client, ...common }) => {
    const { api, onCaPem, signer, signContent, masters } = options;
    const settings: ControllersOptions = {
      ...common,
      controllers: {
        get rootCa() {
          return options.caPem;
        },
        ...(onCaPem && { onRootCa: onCaPem }),
        signToken: api.signToken,
        bindingClient: client(loopbackUser("system:trimast-node-bindings", ["system:masters"]), "kube-controller-manager"),
        ...(masters && { masters }),
        ...(signer && { signer }),
        ...(signContent && { signContent }),
      },
      client: (account) =>
        client(
          account === "" ? loopbackUser("system:kube-controller-manager") : serviceAccountUser(SYSTEM, account),
          "kube-controller-manager",
        ),
    };
    return runPerRelease(api.release, (release) => startControllers({ ...settings, release }));
  },
  registry: ({ options: { api, host, name, registry: place } }) => ({
    // Each master serves it: none is in charge.
    nudge: () => {},
    stop: place === undefined ? async () => {} : startRegistry({ api, host, name, place }).stop,
  }),
};

/**
 * The loops of one master: each stands for election with the same loop of the others. A standby need not wait for a Lease to run out when
 * the Raft leader has lost the holder too: the store refuses what a holder that only seemed dead still writes.
 */
export function startLoops(options: LoopsOptions): RunningLoops {
  const { loops, api, host, name, links } = options;
  // Controllers and scheduler wait longer than other clients: a master that is still loading its pods must not win their Leases.
  let isReady = false;
  api.ready.then(
    () => (isReady = true),
    () => undefined,
  );
  const handle: LoopbackHandle = (request) => (isReady ? api.server.handle(request) : api.ready.then(() => api.server.handle(request)));
  const metrics = new LoopMetrics(host.clock);
  api.measure(() => metrics.families());
  const client = (identity: LoopbackUser, userAgent: string, through = handle): RestClient =>
    new RestClient({ transport: loopbackTransport({ handle: through, identity }), clock: host.clock, userAgent, metrics: metrics.client });
  let isAside = false;
  const isUnfit = (): boolean => isAside || links.isLearner?.() === true;
  const isAlive = (identity: string): boolean => links.connectedMajority?.().includes(identity) === true;
  const election = { ...options.election, isGone: (identity: string) => links.isDown(identity), isAlive, isUnfit };
  const common = { clock: host.clock, log: host.log, identity: name, election, metrics, sendBookmarks: api.sendBookmarks };
  const running = loops.map((loop) => STARTS[loop]({ ...common, options, client, random: host.random.fork(loop) }));
  if (options.addons !== undefined) {
    const user = loopbackUser("system:trimast-addons", ["system:masters"]);
    const clients = {
      client: client(user, "trimast-addons"),
      nodesClient: client(user, "trimast-addons", (request) => api.server.handle(request)),
    };
    running.push(startAddons({ ...common, ...clients, api: options.addons, random: host.random.fork("addons") }));
  }
  const nudge = (): void => {
    for (const loop of running) loop.nudge();
  };
  // A link that closed is the first news of a process that died.
  const watch = links.onLost(nudge);
  const observer = client(loopbackUser("system:apiserver", ["system:masters"]), "kube-apiserver");
  const leases = watchLeaseReleases(observer, { ...host, random: host.random.fork("leases") }, nudge);
  return {
    setSuspended: (is) => {
      isAside = is;
      nudge();
    },
    stop: async () => {
      watch.stop();
      await Promise.all([leases, ...running].map((part) => part.stop()));
    },
  };
}

const profilesOf = ({ schedulerConfig }: LoopsOptions): { readonly profiles?: Profiles } =>
  schedulerConfig === undefined ? {} : { profiles: readSchedulerConfig(schedulerConfig) };

export type { PodExplanation } from "../../control-plane/scheduler/index.ts";
export { releaseLeases } from "./handover.ts";
export { ApiUnreachable, whyPod } from "./why.ts";
export { readSchedulerConfig };
