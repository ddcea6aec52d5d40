import { spawn } from "node:child_process";
import { readFileSync } from "node:fs";
import { request } from "node:https";
import { dirname } from "node:path";
import { CoreV1Api, KubeConfig, makeInformer } from "@kubernetes/client-node";
import { Etcd3 } from "etcd3";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { fromKubeconfig, httpsTransport, RestClient } from "../../../src/kube/client/index.ts";
import { utf8 } from "../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { putRequest, rangeRequest } from "../../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { clientProgram, NEWEST_CLIENT } from "../../kit/clients.ts";
import { wait } from "../clients.ts";
import type { Patient, Subject } from "./subject.ts";

export const BEAT_MS = 100;
export const BEAT = { apiVersion: "v1", kind: "ConfigMap", metadata: { name: "beat" } };
export const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const DEPLOYMENTS = "/apis/apps/v1/namespaces/default/deployments";
/** The writer that feeds the watchers times out quickly, so that its own lost request is not measured as their gap. */
const BEAT_MS_MAX = 1_000;

export interface Session {
  readonly subject: Subject;
  readonly patient: Patient;
  readonly signal: AbortSignal;
  /** Aborted once the sick master is paused. */
  readonly paused: AbortSignal;
  readonly everyMs?: number | undefined;
  /** Records a successful request or a received event. */
  served(): void;
}

export interface Client {
  /** Whether this client is guaranteed to wait at most 3 s. */
  readonly isPromised: boolean;
  /** Any master may accept a connection to the shared address, so several copies run and the longest gap counts. */
  readonly copies: number;
  readonly canRun?: (subject: Subject) => boolean;
  run(session: Session): Promise<void>;
}

export const accessOf = ({ kubeconfig }: Subject) => fromKubeconfig(readFileSync(kubeconfig, "utf8"), { directory: dirname(kubeconfig) });

/** The fields of a Deployment that the rollout client reads. */
interface Answer {
  readonly metadata: { readonly generation: number };
  readonly status: Readonly<Record<"observedGeneration" | "replicas" | "updatedReplicas" | "readyReplicas", number>>;
}

interface Call {
  readonly server?: string;
  readonly method: string;
  readonly path: string;
  readonly body?: object;
  readonly signal?: AbortSignal;
}

/** Sends a request on a new connection, and rejects unless it succeeds. */
export function call(subject: Subject, { server, method, path, body, signal }: Call): Promise<Answer> {
  const { server: shared, ca, cert, key, token } = accessOf(subject);
  const type = method === "PATCH" ? "application/merge-patch+json" : "application/json";
  const headers = { "content-type": type, ...(token && { authorization: `Bearer ${token()}` }) };
  return new Promise((resolve, reject) => {
    const sent = request(`${server ?? shared}${path}`, { method, ca, cert, key, headers, agent: false, signal }, async (answer) => {
      const text = Buffer.concat(await answer.toArray().catch(() => [])).toString();
      if ((answer.statusCode ?? 0) < 300 && text !== "") resolve(JSON.parse(text));
      else reject(new Error(`${answer.statusCode} ${text}`));
    });
    sent.on("error", reject);
    sent.end(body && JSON.stringify(body));
  });
}

/** Repeats the attempt without a deadline, so that a hanging call is measured as a gap. */
async function repeat({ signal, served, everyMs = BEAT_MS }: Session, attempt: () => Promise<unknown>): Promise<void> {
  const aborted = new Promise((resolve) => signal.addEventListener("abort", resolve));
  while (!signal.aborted) {
    await Promise.race([attempt().then(served, () => {}), aborted]);
    await wait(everyMs);
  }
}

/** Keeps updating the watched ConfigMap through a healthy master. */
export function beat(session: Session): Promise<void> {
  const { subject, patient } = session;
  const change = { server: subject.apiAt(patient.healthy), method: "PATCH", path: `${CONFIG_MAPS}/beat` };
  return repeat(session, () =>
    call(subject, { ...change, body: { data: { at: `${Date.now()}` } }, signal: AbortSignal.timeout(BEAT_MS_MAX) }),
  );
}

/** Clients of the store begin at the sick member. */
const sickFirst = ({ subject, patient }: Session): string[] =>
  [patient.sick, patient.partner, patient.healthy].map((at) => subject.stores[at] as string);

async function ownStoreClient(session: Session): Promise<void> {
  const client = new RemoteEtcd({ endpoints: sickFirst(session) });
  const key = utf8("sick/own");
  await repeat(session, () => client.put({}, putRequest({ key, value: key })).then(() => client.range({}, rangeRequest({ key }))));
  client.close();
}

async function lockHolder(session: Session): Promise<void> {
  const client = new Etcd3({ hosts: sickFirst(session) });
  let round = 0;
  // A lock whose release was lost stays until its lease ends, so each round takes another.
  await repeat(session, () =>
    client
      .lock(`sick/lock/${Date.now()}-${round++}`)
      .ttl(10)
      .do(() => client.put("sick/locked").value("v")),
  );
  client.close();
}

async function ownApiClient(session: Session): Promise<void> {
  const transport = httpsTransport(accessOf(session.subject));
  const maps = new RestClient({ transport, clock: createNodeClock(), userAgent: "chaos" }).resource(RESOURCES.configMaps, "default");
  await repeat(session, () => maps.get("beat", { signal: session.signal }));
  transport.close?.();
}

let kubectl: string | undefined;
/** The search runs kubectl synchronously, which would stall all clients in this process if it were repeated during a fault. */
const findKubectl = (): string | undefined => {
  kubectl ??= clientProgram("kubectl", NEWEST_CLIENT);
  return kubectl;
};

/** kubectl exits when its watch ends, so it is restarted as a shell loop would do. */
async function kubectlWatch({ subject, signal, served }: Session): Promise<void> {
  const args = ["--kubeconfig", subject.kubeconfig, "--cache-dir", `${subject.kubeconfig}.cache`, "get", "--raw", `${CONFIG_MAPS}?watch=1`];
  while (!signal.aborted) {
    const child = spawn(findKubectl() as string, args, { signal, stdio: ["ignore", "pipe", "ignore"] });
    child.stdout.on("data", (chunk) => chunk.includes('"MODIFIED"') && served());
    await new Promise((resolve) => child.on("error", () => {}).on("close", resolve));
    await wait(BEAT_MS);
  }
}

async function informer({ subject, signal, served }: Session): Promise<void> {
  const config = new KubeConfig();
  config.loadFromFile(subject.kubeconfig);
  const watching = makeInformer(config, CONFIG_MAPS, () =>
    config.makeApiClient(CoreV1Api).listNamespacedConfigMap({ namespace: "default" }),
  );
  const start = (): Promise<unknown> | undefined => (signal.aborted ? undefined : watching.start().catch(again));
  const again = (): Promise<unknown> => wait(BEAT_MS).then(start);
  watching.on("update", served);
  watching.on("error", again);
  void start();
  await new Promise((resolve) => signal.addEventListener("abort", resolve));
  await watching.stop();
}

const CONTAINER = { name: "c", image: "test:1", imagePullPolicy: "Never", command: ["sleep", "3600"] };
export const ROLLED = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "rolled" },
  spec: {
    revisionHistoryLimit: 1,
    selector: { matchLabels: { app: "rolled" } },
    template: {
      metadata: { labels: { app: "rolled" } },
      spec: { terminationGracePeriodSeconds: 0, containers: [CONTAINER] },
    },
  },
};
export const createRolled = (subject: Subject) => call(subject, { method: "POST", path: DEPLOYMENTS, body: ROLLED });

/** Needs the controllers, the scheduler and a node, wherever they are. The client itself asks a healthy master. */
function rollouts(session: Session): Promise<void> {
  const { subject, patient, signal } = session;
  const at = { server: subject.apiAt(patient.healthy), path: `${DEPLOYMENTS}/rolled`, signal };
  return repeat(session, async () => {
    const body = { spec: { template: { metadata: { annotations: { at: `${Date.now()}` } } } } };
    const { generation } = (await call(subject, { ...at, method: "PATCH", body })).metadata;
    for (; ; await wait(BEAT_MS)) {
      const { status } = await call(subject, { ...at, method: "GET" });
      if (status.observedGeneration >= generation && status.replicas === 1 && status.updatedReplicas === 1 && status.readyReplicas === 1)
        return;
    }
  });
}

/** A request that is in flight when a master pauses is aborted, since its connection is no longer new. The gap keeps counting. */
function newConnections(session: Session): Promise<void> {
  const { subject, signal, paused } = session;
  return repeat(session, () =>
    call(subject, { method: "GET", path: `${CONFIG_MAPS}/beat`, signal: paused.aborted ? signal : AbortSignal.any([signal, paused]) }),
  );
}

export const CLIENTS: Readonly<Record<string, Client>> = {
  "our etcd client": { isPromised: true, copies: 1, run: ownStoreClient },
  "our API client": { isPromised: true, copies: 4, run: ownApiClient },
  "new connections": { isPromised: true, copies: 2, run: newConnections },
  "etcd3, a lock": { isPromised: false, copies: 1, run: lockHolder },
  "kubectl, a watch": { isPromised: false, copies: 4, run: kubectlWatch, canRun: () => findKubectl() !== undefined },
  informer: { isPromised: false, copies: 4, run: informer },
  rollout: { isPromised: false, copies: 1, run: rollouts, canRun: ({ hasLoops }) => hasLoops },
};
