import { FaultRefused } from "../../cluster/members/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import type { PathHandler } from "../../control-plane/apiserver/index.ts";
import {
  ACTS,
  CLIENT_FAULTS_PATH,
  isAct,
  NEEDS_CONFIRMATION,
  NO_WRITE,
  type RequestsFrame,
  SLOW_WRITE,
} from "../../dashboard/server/feed/index.ts";
import type { Sources } from "../../dashboard/server/index.ts";
import { StatusError } from "../../kube/meta/index.ts";
import { encodeJson, parseJson, utf8, utf8Text } from "../../lib/base/index.ts";
import type { BytesResponse } from "../../lib/http/types.ts";
import type { EtcdApi } from "../../store/etcd/api/index.ts";
import { whyPod } from "../loops/index.ts";
import { aboutCluster } from "./about.ts";
import { ActionRejectedError, actOn, actOnNode, ConfirmationNeededError } from "./acts.ts";
import { applyFaultCommand, FAULT_COMMAND_USAGE, parseFaultCommand } from "./clients-page.ts";
import { historyFrom } from "./history.ts";
import { keyHistory, keyLevel, leasesIn } from "./keys.ts";
import { createPulse, type PulseResult } from "./pulse.ts";
import { createRaftStory } from "./quorum.ts";
import { recordedStates } from "./recorded.ts";
import { OWN_REQUESTS_PARAMETER } from "./requests.ts";

const json = (code: number, value: object): BytesResponse => ({
  kind: "bytes",
  code,
  headers: new Map([["content-type", "application/json"]]),
  body: [utf8(encodeJson(value))],
});
const refused = (code: number, message: string, reason?: string): BytesResponse =>
  json(code, { kind: "Status", apiVersion: "v1", status: "Failure", code, message, reason });

interface PathParts {
  readonly dataDir: string;
  /** This master's name. */
  readonly name: string;
  readonly etcd: EtcdApi;
  readonly readOwnRequests: () => RequestsFrame;
}

/** What can be read besides the states that are followed; the query's values by name, "" where one is missing. */
const READS: Readonly<Record<string, (at: PathParts, value: (name: string) => string) => object | Promise<object>>> = {
  "/trimast/about": ({ dataDir }) => aboutCluster(dataDir),
  "/trimast/history": ({ etcd }, value) => historyFrom(etcd, Number(value("from")) || 1),
  "/trimast/keys": ({ etcd }, value) => keyLevel(etcd, value("below"), value("from")),
  "/trimast/key": ({ etcd }, value) => keyHistory(etcd, value("name")),
  "/trimast/leases": ({ etcd }) => leasesIn(etcd),
  "/trimast/recorded": ({ dataDir }, value) => recordedStates(dataDir, value("topic")),
  "/trimast/why": ({ dataDir }, value) => whyPod(dataDir, kubeconfigPath(dataDir), value("namespace") || "default", value("pod")),
};
const MASTER = /^\/trimast\/masters\/([a-z0-9-]+)$/;
const NODE = /^\/trimast\/nodes\/([\w.=-]+)$/;

/**
 * What the dashboard shows and does that is no object of Kubernetes, as paths of the API: they pass its authentication, authorization
 * (`nonResourceURLs` of a ClusterRole) and audit like all others. Each needs a row in `access/routes.ts`.
 */
export function dashboardPaths(sources: Sources, at: PathParts): PathHandler {
  const states = new Map(Object.values(sources).map((source) => [source.path, source]));
  const pulse = createPulse(at.dataDir, at.name);
  const readRaftStory = createRaftStory(at.dataDir);
  const read = (path: string, query: URLSearchParams): object | Promise<object> | undefined =>
    path === sources.requests.path && query.has(OWN_REQUESTS_PARAMETER)
      ? at.readOwnRequests()
      : (states.get(path)?.read() ?? (Object.hasOwn(READS, path) ? READS[path]?.(at, (name) => query.get(name) ?? "") : undefined));
  return async (request, { path, query }) => {
    try {
      if (request.method === "GET") {
        const found = await (path === "/trimast/raft" ? readRaftStory() : read(path, query));
        return found && json(200, found);
      }
      if (request.method !== "POST") return undefined;
      if (path === "/trimast/pulse") return toPulseResponse(await pulse());
      if (path === CLIENT_FAULTS_PATH) {
        const order = parseFaultCommand(utf8Text(await request.body()));
        return order === undefined ? refused(400, FAULT_COMMAND_USAGE) : json(200, await applyFaultCommand(at.dataDir, order));
      }
      const [master, node] = [MASTER, NODE].map((pattern) => pattern.exec(path)?.[1]);
      if (master !== undefined) return await order(actOn, at, master, utf8Text(await request.body()));
      return node === undefined ? undefined : await order(actOnNode, at, node, utf8Text(await request.body()));
    } catch (error) {
      if (error instanceof ConfirmationNeededError) return refused(409, error.message, NEEDS_CONFIRMATION);
      if (error instanceof StatusError && error.status.code === 404) return refused(404, error.message, "NotFound");
      return refused(error instanceof ActionRejectedError || error instanceof FaultRefused ? 409 : 500, (error as Error).message);
    }
  };
}

function toPulseResponse(result: PulseResult): BytesResponse {
  if (result === "noWrite") return refused(503, "no master acknowledged a write", NO_WRITE);
  if (result === "slow") return refused(503, "writes are slow, and this one is still waiting", SLOW_WRITE);
  if (result === "unknown") return refused(503, "this machine cannot write, and whether the others can is unknown from here");
  return json(200, result);
}

async function order(act: typeof actOn, { dataDir }: PathParts, name: string, body: string): Promise<BytesResponse> {
  const asked = askedIn(body);
  if (asked === undefined) return refused(400, `POST {"act": "kill"}, or ${ACTS.slice(1).join(", ")}`);
  await act(dataDir, { ...asked, name });
  return json(200, {});
}
function askedIn(text: string): Omit<Parameters<typeof actOn>[1], "name"> | undefined {
  try {
    const { act, delayMs, peer, onlyIfHarmless } = parseJson(text) as Readonly<Record<string, unknown>>;
    if (typeof act !== "string" || !isAct(act)) return undefined;
    return {
      act,
      onlyIfHarmless: onlyIfHarmless === true,
      ...(typeof delayMs === "number" && delayMs > 0 ? { delayMs } : {}),
      ...(typeof peer === "string" ? { peer } : {}),
    };
  } catch {
    return undefined;
  }
}
