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
// (control-plane process) on this machine.

/** Thrown if a fault is invalid or cannot be set. The fault is then not active on any master. */
export class ClientFaultError extends Error {
  override readonly name = "ClientFaultRefused";
}

const USER_UNKNOWN = "the user is not yet known when a connection is accepted";
const USER_UNTRACKED = "users are tracked per request, not per connection";
/** Connection-level faults cannot target a single user. Each entry gives the reason and the closest alternative. */
const CONNECTION_ADVICE: Partial<Record<FaultKind, string>> = {
  "server-away": `${USER_UNKNOWN}. For all clients: trimast kill NAME for each master, then trimast start --all`,
  "endpoint-down": `${USER_UNKNOWN}. For all clients: trimast kill NAME`,
  "connection-dead": `${USER_UNTRACKED}. For all clients of a master: trimast pause NAME`,
  goaway: `${USER_UNTRACKED}. For all clients of a master: trimast partition NAME (its API sends GOAWAY), or trimast restart NAME`,
};

const sendToInjector = ({ process }: MemberView, request: InjectorRequest): Promise<InjectorResponse> =>
  controlPost<InjectorResponse>(process?.socket ?? "", "/clients", request);
const runningMembers = ({ members }: ClusterView): readonly MemberView[] => members.filter(({ state }) => state === "running");

/** Returns the active client faults, merged over all masters. */
export const listClientFaults = ({ members }: Pick<ClusterView, "members">): readonly FaultView[] =>
  mergeFaults(members.flatMap(({ status }) => status?.clientFaults ?? []));

export function describeClientFault(fault: FaultView): string {
  const remaining = fault.leftMs === undefined ? "" : `, ${Math.ceil(fault.leftMs / 1_000)} s left`;
  return `fault for ${fault.user}: ${formatFault(fault)} (${fault.hits} ${fault.hits === 1 ? "hit" : "hits"}${remaining})`;
}

/** Sets the fault on all masters that run on this machine, or on none. */
export async function setClientFault(view: ClusterView, requested: ClientFault): Promise<FaultView> {
  const revision = Math.max(1, ...view.members.map(({ status }) => status?.revision ?? 0));
  // Some faults, such as an expired watch, refer to a revision. It defaults to the current one.
  const needsRevision = isFaultKind(requested.kind) && getFaultDefinition(requested.kind).needs === "revision";
  const fault = needsRevision ? { revision, ...requested } : requested;
  const problem = validateFault(fault) ?? ((fault.revision ?? 0) > revision ? `the store is only at revision ${revision}` : undefined);
  if (problem !== undefined) throw new ClientFaultError(problem);
  if (getFaultDefinition(fault.kind).at === "connection")
    throw new ClientFaultError(`${fault.kind} is only in trimast try and trimast/testing: ${CONNECTION_ADVICE[fault.kind]}`);
  // A fault's `side` says whether it targets clients of the store or of the Kubernetes API, which not every master serves.
  const servesFaultTarget = ({ name }: MemberView): boolean =>
    fault.side === "store" || view.file.spec.masters.some((m) => m.name === name && m.apiUrl !== undefined);
  const masters = runningMembers(view).filter(servesFaultTarget);
  if (masters.length === 0) throw new ClientFaultError("no master with an API runs here; clients of the store need a fault of the store");
  // The same fault, set again, replaces the earlier one.
  const id = [fault.kind, fault.side, fault.user, fault.target, fault.verb, fault.name].filter(Boolean).join(" ");
  // Masters share the count of affected requests (hits) through a file. `seat` is each master's index in it.
  const counterFile = masters.length > 1 && view.dataDir !== undefined ? resolve(view.dataDir, `fault-${randomUUID()}.tally`) : undefined;
  const responses = await Promise.allSettled(
    masters.map((master, seat) =>
      sendToInjector(master, { kind: "set", id, fault, ...(counterFile !== undefined && { tally: { file: counterFile, seat } }) }),
    ),
  );
  // The masters keep the deleted file open until the fault ends.
  if (counterFile !== undefined) await rm(counterFile, { force: true });
  const failedIndex = responses.findIndex(({ status }) => status === "rejected");
  const [activeFault] = mergeFaults(responses.flatMap((result) => (result.status === "fulfilled" ? (result.value.set ?? []) : [])));
  if (failedIndex >= 0 || activeFault === undefined) {
    await endClientFault(view, id);
    throw new ClientFaultError(
      describeInjectorError(masters[failedIndex]?.name ?? "", (responses[failedIndex] as PromiseRejectedResult).reason),
    );
  }
  // End a fault that has already reached its hit limit. Older versions count hits per master, so another master would
  // inject it again when the client reconnects. Faults with `holds` keep blocking a request, so they must stay active.
  if (activeFault.hits >= maxHits(activeFault) && !getFaultDefinition(activeFault.kind).holds) await endClientFault(view, id);
  return activeFault;
}

function describeInjectorError(master: string, error: unknown): string {
  const { message } = error as Error;
  if (!(error instanceof ControlRefused)) return `${master} does not answer: ${message}`;
  // The control socket responds with "no POST ..." if it does not know the path.
  return message.startsWith("no POST") ? `${master} runs an older version that does not support this fault` : message;
}

export async function endClientFault(view: ClusterView, id: string): Promise<void> {
  await Promise.allSettled(runningMembers(view).map((master) => sendToInjector(master, { kind: "end", id })));
}

/**
 * Returns the clients' identities and requests. Calling this turns recording on; it turns off a few minutes after the
 * last call.
 */
export async function observeClients(view: ClusterView): Promise<ClientsView> {
  const masters = view.members.filter(({ state }) => state !== "removed");
  const reports = masters.map(async (master) => {
    const response = master.state === "running" ? await sendToInjector(master, { kind: "report" }).catch(() => undefined) : undefined;
    return { master: master.name, reports: response?.reports };
  });
  return summarizeClients(await Promise.all(reports));
}
