import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { resolve } from "node:path";
import { type ClientsView, mergeFaults, summarizeClients } from "../../faults/conduct/index.js";
import type { InjectorRequest, InjectorResponse } from "../../faults/injector/index.js";
import {
  type ClientFault,
  type FaultKind,
  type FaultView,
  formatFault,
  getFaultDefinition,
  isFaultKind,
  maxHits,
  validateFault,
} from "../../faults/table/index.js";
import { ControlRefused, controlPost } from "../control/index.js";
import type { ClusterView, MemberView } from "./view.js";

// A client fault is an error that is injected into the requests of one user, such as a failed write or an expired
// watch, to test that client. These functions set, end and list such faults through the control socket of each master
// (control-plane process) on this machine. Inside each master, a component called the injector applies the faults.
//
// A `ClusterView` is the observed state of the cluster. Its `members` are the masters, and `file.spec` holds the cluster's settings.

/** Thrown if a fault is invalid or cannot be set. The fault is then not active on any master. */
export class ClientFaultError extends Error {
  override readonly name = "ClientFaultRefused";
}

const REASON_USER_UNKNOWN = "the user is not yet known when a connection is accepted";
const REASON_USER_UNTRACKED = "users are tracked per request, not per connection";
/** Connection-level faults cannot target a single user. Each entry gives the reason and the closest alternative. */
const CONNECTION_FAULT_ALTERNATIVES: Partial<Record<FaultKind, string>> = {
  "server-away": `${REASON_USER_UNKNOWN}. For all clients: trimast kill NAME for each master, then trimast start --all`,
  "endpoint-down": `${REASON_USER_UNKNOWN}. For all clients: trimast kill NAME`,
  "connection-dead": `${REASON_USER_UNTRACKED}. For all clients of a master: trimast pause NAME`,
  goaway: `${REASON_USER_UNTRACKED}. For all clients of a master: trimast partition NAME (its API sends GOAWAY), or trimast restart NAME`,
};

const sendToInjector = ({ process }: MemberView, request: InjectorRequest): Promise<InjectorResponse> =>
  controlPost<InjectorResponse>(process?.socket ?? "", "/clients", request);
const runningMembers = ({ members }: ClusterView): readonly MemberView[] => members.filter(({ state }) => state === "running");

/** Returns the active client faults, merged over all masters. */
export const listClientFaults = ({ members }: Pick<ClusterView, "members">): readonly FaultView[] =>
  mergeFaults(members.flatMap(({ status }) => status?.clientFaults ?? []));

/** Formats a fault for the CLI, with its "hits", which is the number of requests or watches that it has affected so far. */
export function describeClientFault(fault: FaultView): string {
  const remaining = fault.leftMs === undefined ? "" : `, ${Math.ceil(fault.leftMs / 1_000)} s left`;
  return `fault for ${fault.user}: ${formatFault(fault)} (${fault.hits} ${fault.hits === 1 ? "hit" : "hits"}${remaining})`;
}

/** Sets the fault on all masters that run on this machine. If that fails for any of them, removes it from the others and throws. */
export async function setClientFault(view: ClusterView, requested: ClientFault): Promise<FaultView> {
  const currentRevision = Math.max(1, ...view.members.map(({ status }) => status?.revision ?? 0));
  // Some faults, such as an expired watch, refer to a revision. It defaults to the current one.
  const needsRevision = isFaultKind(requested.kind) && getFaultDefinition(requested.kind).needs === "revision";
  const fault = needsRevision ? { revision: currentRevision, ...requested } : requested;
  const isFutureRevision = (fault.revision ?? 0) > currentRevision;
  const problem = validateFault(fault) ?? (isFutureRevision ? `the store is only at revision ${currentRevision}` : undefined);
  if (problem !== undefined) throw new ClientFaultError(problem);
  const isConnectionLevelFault = getFaultDefinition(fault.kind).at === "connection";
  if (isConnectionLevelFault)
    throw new ClientFaultError(
      `${fault.kind} is only available in trimast try and the trimast/testing library: ${CONNECTION_FAULT_ALTERNATIVES[fault.kind]}`,
    );
  // A fault's `side` says whether it targets clients of the store or of the Kubernetes API, which not every master serves.
  const servesFaultTarget = ({ name }: MemberView): boolean =>
    fault.side === "store" || view.file.spec.masters.some((m) => m.name === name && m.apiUrl !== undefined);
  const masters = runningMembers(view).filter(servesFaultTarget);
  if (masters.length === 0)
    throw new ClientFaultError(
      "no master on this machine is running the Kubernetes API; to target clients of the store, use a store fault (--store)",
    );
  // The ID is derived from the fault's fields, so that setting the same fault again replaces the earlier one.
  const id = [fault.kind, fault.side, fault.user, fault.target, fault.verb, fault.name].filter(Boolean).join(" ");
  // A fault can be limited to a number of hits in the whole cluster, so the masters count their hits in a shared file. Each master
  // is told the file's path and the index of its own counter in that file.
  const counterFile = masters.length > 1 && view.dataDir !== undefined ? resolve(view.dataDir, `fault-${randomUUID()}.tally`) : undefined;
  const responses = await Promise.allSettled(
    masters.map((master, counterIndex) => {
      const sharedCounterField = counterFile !== undefined && { tally: { file: counterFile, seat: counterIndex } };
      return sendToInjector(master, { kind: "set", id, fault, ...sharedCounterField });
    }),
  );
  // The masters keep the deleted file open until the fault ends.
  if (counterFile !== undefined) await rm(counterFile, { force: true });
  const failedIndex = responses.findIndex(({ status }) => status === "rejected");
  // The `set` field of each response describes the fault as that master has set it.
  const [activeFault] = mergeFaults(responses.flatMap((result) => (result.status === "fulfilled" ? (result.value.set ?? []) : [])));
  if (failedIndex >= 0 || activeFault === undefined) {
    await endClientFault(view, id);
    throw new ClientFaultError(
      describeInjectorError(masters[failedIndex]?.name ?? "", (responses[failedIndex] as PromiseRejectedResult).reason),
    );
  }
  // A fault can use up its hits immediately, on watches that are already open. End it in that case: masters that run older Trimast
  // versions count hits separately, so another master would inject it again when the client reconnects. The exception is a fault that
  // holds back a response or watch events for as long as it is active, because ending it would release them.
  const holdsBackResponses = getFaultDefinition(activeFault.kind).holds === true;
  if (activeFault.hits >= maxHits(activeFault) && !holdsBackResponses) await endClientFault(view, id);
  return activeFault;
}

function describeInjectorError(master: string, error: unknown): string {
  const { message } = error as Error;
  if (!(error instanceof ControlRefused)) return `${master} did not respond: ${message}`;
  // The control socket responds with "no POST ..." if it does not know the path.
  return message.startsWith("no POST") ? `${master} runs an older version that does not support this fault` : message;
}

export async function endClientFault(view: ClusterView, id: string): Promise<void> {
  await Promise.allSettled(runningMembers(view).map((master) => sendToInjector(master, { kind: "end", id })));
}

/**
 * Returns the clients' identities and requests. The masters record requests only on demand: they begin at the first call of this
 * function, and stop a few minutes after the last call.
 */
export async function observeClients(view: ClusterView): Promise<ClientsView> {
  const masters = view.members.filter(({ state }) => state !== "removed");
  const reports = masters.map(async (master) => {
    const response = master.state === "running" ? await sendToInjector(master, { kind: "report" }).catch(() => undefined) : undefined;
    return { master: master.name, reports: response?.reports };
  });
  return summarizeClients(await Promise.all(reports));
}
