import { isIP } from "node:net";
import { hostname, networkInterfaces } from "node:os";
import { join } from "node:path";
import {
  type Advertised,
  type AllowedPages,
  type ApiServerIdentity,
  Auditor,
  type AuditWebhook,
  parsePolicy,
  parseTracing,
  type RunningApiServer,
  startApiServer,
} from "../../control-plane/apiserver/index.js";
import type { Injector } from "../../faults/injector/index.js";
import { readKubeconfig } from "../../kube/client/index.js";
import { endpointOf, type Host } from "../../lib/host/index.js";
import { readText } from "../../lib/host/text/index.js";
import { hostPort } from "../../lib/http/index.js";
import { detachedSignature } from "../../lib/pki/index.js";
import type { EtcdApi } from "../../store/etcd/api/index.js";
import type { MemberHealth } from "../../store/etcd/member/index.js";
import { type AuditWebhookSettings, type Links, readClusterFile, readPki, signerOf, VERSION } from "../cluster/index.js";
import { type AdmissionKeys, admissionOf } from "./admission.js";
import { followFiles, readFiles } from "./api-files.js";
import { serveDashboard } from "./dashboard/index.js";
import { Front } from "./front.js";
import { serveJoin } from "./join-page.js";
import { type LoopsOptions, type RunningLoops, releaseLeases, startLoops } from "./loops/index.js";
import { masterNames } from "./master-names.js";
import { OtherMasters } from "./other-masters.js";
import { dialPods } from "./pods-door.js";
import { followCertificates, UsedKeys } from "./renewed.js";
import { StepAside } from "./step-aside.js";

export interface ServeApi {
  readonly etcd: EtcdApi;
  /** Of the store's member in this process. Absent where the store is elsewhere. */
  readonly health?: MemberHealth;
  readonly injector?: Injector;
  /** Of that member too. Without them no machine can join here. */
  readonly links?: Links;
  readonly host: Pick<Host, "clock" | "log" | "random">;
  readonly spec: {
    readonly url: string;
    readonly front?: string;
    /** `url` as others reach it, which differs if it names all addresses of the machine. */
    readonly reachedAt?: string;
    /** The same of the other masters. */
    readonly others?: readonly string[];
    /** Masters may join while this one runs. */
    readonly mayGrow?: boolean;
  };
  /** Names and origins that browsers may come with besides our own. */
  readonly pages: AllowedPages;
  readonly clusterDir: string;
  /** The front socket, inherited from the parent process. */
  readonly frontFd: number | undefined;
  /** Other masters answer there: what came to this one before it can answer would wait for nothing. */
  readonly joinsFront?: boolean;
  /** Told of the front's socket when it was not inherited: this master has it now, or no longer. */
  readonly holdsFront?: (fd: number | undefined) => void;
  /** The socket of its own address, inherited too. */
  readonly apiFd?: number | undefined;
  readonly dualStack?: boolean;
  readonly mirrorOf?: readonly string[];
  readonly electionMs?: number;
  readonly historyMs?: number;
  readonly eventTtlMs?: number;
  /** File of an AuthenticationConfiguration. */
  readonly authentication?: string;
  /** File of an AuthorizationConfiguration. */
  readonly authorization?: string;
  readonly admission?: AdmissionKeys;
  /** Kubeconfig of a server that knows more tokens. */
  readonly tokenWebhook?: string;
  /** Where the dashboard is, and its open socket. */
  readonly dashboard?: { readonly url: string; readonly fd: number | undefined; readonly name: string };
  /** Files: which requests are recorded, and where; and a server that hears of them too. */
  readonly audit?: { readonly policy: string; readonly log: string; readonly webhook?: AuditWebhookSettings };
  /** File of an EncryptionConfiguration. */
  readonly encryptionConfig?: string;
  /** It is used when it changes, and not only at the next start. */
  readonly encryptionReload?: boolean;
  /** File of a TracingConfiguration. */
  readonly tracingConfig?: string;
  /** What acts beside it; nothing without a member. */
  readonly loops?: Pick<LoopsOptions, "loops" | "name" | "links" | "schedulerConfig"> & { readonly bootstrapSigner?: boolean };
}

/** Webhooks, nodes and servers in a recording belong to the cluster that was recorded. */
const dialNothing = (): Promise<never> => Promise.reject(new Error("this cluster replays a recording and calls no other servers"));

export interface ServedApi extends RunningApiServer {
  /** Uses the keys and certificates that the data directory has now. */
  reloadKeys(): void;
}

/** The apiserver of one master: its own address, and the front that all share. */
export async function serveApi({
  etcd,
  health,
  injector,
  links,
  host,
  spec,
  pages,
  clusterDir,
  frontFd,
  joinsFront = false,
  holdsFront = () => {},
  apiFd,
  loops,
  dualStack = false,
  mirrorOf = [],
  audit,
  authentication,
  authorization,
  admission = {},
  tokenWebhook,
  encryptionConfig,
  encryptionReload = false,
  tracingConfig,
  dashboard,
  electionMs,
  historyMs,
  eventTtlMs,
}: ServeApi): Promise<ServedApi> {
  const own = addressOf(spec.url);
  const pki = new UsedKeys(readPki(clusterDir));
  const advertise = { ...advertisedBy(own, spec.front), own: ownEndpoint(spec) };
  const { frontProxy, nodeClient, tls } = pki;
  const files = readFiles({ authentication, authorization, encryption: encryptionConfig });
  const isReplay = readClusterFile(clusterDir)?.recording !== undefined;
  const identity = identityOf(advertise, spec.url);
  const auditor = audit && auditorOf(audit, host);
  const api = await startApiServer({
    audit: auditor,
    encryption: files.encryption?.value,
    tracing: tracingConfig === undefined ? undefined : parseTracing(readText(tracingConfig), tracingConfig),
    etcd,
    clock: host.clock,
    log: host.log,
    electionMs,
    historyMs,
    eventTtlMs,
    dial: isReplay ? dialNothing : dialPods(clusterDir),
    tokenKey: pki.serviceAccountKey,
    kubeletClient: nodeClient,
    frontProxy,
    authentication: files.authentication?.value,
    // The bindings of a recording are those of another cluster: administrators alone have rights.
    authorization: isReplay ? [] : files.authorization?.value,
    admission: admissionOf(admission),
    tokenReviewer: tokenWebhook === undefined ? undefined : readKubeconfig(tokenWebhook),
    caPem: pki.ca,
    advertise,
    identity,
    injector,
    isSick: health && (() => health.sickness !== undefined),
    dualStack,
    tls,
    pages: { ...pages, hosts: [...pages.hosts, ...[spec.url, spec.front ?? spec.url].map(hostIn)] },
    listen: [apiFd === undefined ? own : { fd: apiFd }, ...(frontFd === undefined || joinsFront ? [] : [{ fd: frontFd }])],
  });
  if (auditor !== undefined) api.measure(() => auditor.families());
  const followed = followFiles(files, { api, identity, host, followsEncryption: encryptionReload });
  const renewal = followCertificates({ read: () => readPki(clusterDir), used: pki, api, host });
  const registry = loops && { mirrorOf, etcd, url: spec.url, directory: join(clusterDir, loops.name, "images"), tls: nodeClient };
  const masters = () => masterNames(clusterDir, tls.cert, (spec.others ?? []).map(hostIn));
  const running = loops && registry && startLoopsWith(pki, { ...loops, api, addons: api, host, registry, masters });
  if (links !== undefined) serveJoin(api, { etcd, links, dataDir: clusterDir, host });
  const page =
    dashboard && serveDashboard({ ...dashboard, api, etcd, host, version: VERSION, dataDir: clusterDir, key: () => pki.serviceAccountKey });
  const at = spec.front === undefined ? undefined : addressOf(spec.front);
  const front = new Front({ api, host, at, fd: frontFd, joins: joinsFront, held: holdsFront });
  const listedAs = listedUrl(advertise);
  const others = new OtherMasters({ api, clock: host.clock, configured: spec.others ?? [], listedAs, tls: nodeClient });
  const aside = health && stepAsideWhenSick({ health, host, api, front, others, loops: running, name: loops?.name });
  return {
    ...api,
    reloadKeys: () => pki.use(readPki(clusterDir), api),
    stop: async () => {
      aside?.stop();
      front.stop();
      for (const file of [...followed, renewal]) file.stop();
      // Leases are given back through the API.
      await running?.stop();
      await page?.stop();
      await api.stop();
      await auditor?.close();
    },
  };
}

type KeylessLoops = Omit<LoopsOptions, "caPem" | "onCaPem" | "signer" | "signContent"> & { readonly bootstrapSigner?: boolean };
const startLoopsWith = (pki: UsedKeys, options: KeylessLoops): RunningLoops =>
  startLoops({
    ...options,
    get caPem() {
      return pki.ca;
    },
    onCaPem: (run) => pki.onAuthority(run),
    signer: signerOf(pki),
    ...(options.bootstrapSigner && { signContent: detachedSignature }),
  });

interface AsideParts {
  readonly health: MemberHealth;
  readonly host: ServeApi["host"];
  readonly api: RunningApiServer;
  readonly front: Front;
  readonly others: OtherMasters;
  readonly loops: RunningLoops | undefined;
  /** With which the loops hold their Leases. */
  readonly name: string | undefined;
}
function stepAsideWhenSick({ health, host, api, front, others, loops, name }: AsideParts): StepAside {
  const notReleased = ({ message }: Error): void => host.log.warn("cannot hand over the scheduler and controllers", { why: message });
  return new StepAside({
    health,
    host,
    askOthers: () => others.ask(),
    sendAway: api.sendAway,
    stepAside: (why) => {
      // First, so that clients which are sent away do not come here again.
      front.setAside(true);
      api.stepAside(why);
      loops?.setAside(true);
      if (name !== undefined) others.through((client) => releaseLeases(client, name)).catch(notReleased);
    },
    comeBack: () => {
      api.comeBack();
      front.setAside(false);
      loops?.setAside(false);
    },
  });
}

const auditorOf = ({ policy, log: file, webhook }: NonNullable<ServeApi["audit"]>, host: ServeApi["host"]): Auditor =>
  new Auditor({ ...host, policy: parsePolicy(readText(policy), policy), file, webhook: webhook && auditWebhookOf(webhook) });
const auditWebhookOf = (of: AuditWebhookSettings): AuditWebhook => ({
  at: readKubeconfig(of.config),
  mode: of.mode,
  backoffMs: of.initialBackoffMs,
  batches: {
    bufferSize: of.batchBufferSize,
    sizeMax: of.batchMaxSize,
    waitMs: of.batchMaxWaitMs,
    rate: of.batchThrottleEnable ? { perSecond: of.batchThrottleQps, burst: of.batchThrottleBurst } : undefined,
  },
});

interface Address {
  readonly host: string;
  readonly port: number;
}
export const addressOf = (url: string): Address => {
  const endpoint = endpointOf(url);
  if (!("port" in endpoint)) throw new Error(`${url}: the apiserver listens on host and port`);
  return { host: endpoint.host, port: endpoint.port };
};
const hostIn = (url: string): string => addressOf(url).host;

/** Where pods find the API: at the shared address if that is one, or else at each master's own. */
export function advertisedBy(own: Address, front: string | undefined): Advertised {
  const shared = front === undefined ? undefined : addressOf(front);
  if (shared !== undefined && isReachable(shared.host)) return { ip: shared.host, port: shared.port, scope: "shared" };
  return { ip: advertisedIp(own.host), port: own.port, scope: isReachable(own.host) ? "own" : "none" };
}
/** This master among the endpoints of `kubernetes`, also beside a shared address. Endpoints have one port, so all masters need the same. */
export function ownEndpoint({ url, reachedAt = url, others = [], mayGrow = false }: ServeApi["spec"]): Advertised["own"] {
  const { host, port } = addressOf(reachedAt);
  const isAlike = (other: Address): boolean => isReachable(other.host) && other.port === port;
  return (mayGrow || others.length > 0) && [reachedAt, ...others].map(addressOf).every(isAlike) ? { ip: host, port } : undefined;
}
function listedUrl(advertise: Advertised): string | undefined {
  const own = advertise.own ?? (advertise.scope === "own" ? advertise : undefined);
  return own && `https://${hostPort({ host: own.ip, port: own.port })}`;
}
/** Masters that have no address of their own may share a machine, and with it their name. */
export const identityOf = ({ scope, ip, port }: Advertised, url: string): ApiServerIdentity => ({
  hostname: hostname(),
  ...(scope === "own" ? { address: hostPort({ host: ip, port }) } : { among: url, address: hostPort(addressOf(url)) }),
});
const isReachable = (host: string): boolean => isIP(host) !== 0 && advertisedIp(host) === host;

/** Endpoints may not be loopback addresses: one of this machine's others, or a documentation address when it has none. */
function advertisedIp(host: string): string {
  if (isIP(host) !== 0 && !/^(127\.|::1$|0\.0\.0\.0$|::$)/.test(host)) return host;
  const others = Object.values(networkInterfaces()).flatMap((all) => all ?? []);
  return others.find((a) => a.family === "IPv4" && !a.internal && !a.address.startsWith("169.254."))?.address ?? "192.0.2.1";
}
