import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { resolve } from "node:path";
import { type ClientsView, mergeFaults, summarizeClients } from "../../faults/conduct/index.ts";
import { createSetRequest, type InjectorRequest, type InjectorResponse } from "../../faults/injector/index.ts";
import {
  type ClientFault,
  type FaultKind,
  type FaultView,
  formatFault,
  getFaultDefinition,
  isFaultKind,
  maxHits,
  validateFault,
} from "../../faults/table/index.ts";
import { ControlRefused, controlPost } from "../control/index.ts";
import { ownedPath } from "../directory/index.ts";
import { UNANSWERED_SEND_MS } from "./limits.ts";
import type { ClusterView, MemberView } from "./view.ts";

// A client fault is an error that is injected into the requests of one user, such as a failed write or an expired
// watch, to test that client. These functions set, end and list such faults through the control socket of each master
// (control-plane process) on this machine. Inside each master, a component called the injector applies the faults.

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

const sendToInjector = (
  { process }: MemberView,
  request: InjectorRequest,
  options: { readonly timeoutMs?: number } = {},
): Promise<InjectorResponse> => controlPost<InjectorResponse>(process?.socket ?? "", "/clients", request, options);
const runningMembers = ({ members }: ClusterView): readonly MemberView[] => members.filter(({ state }) => state === "running");

/** Returns the active client faults, merged over all masters. */
export const listClientFaults = ({ members }: Pick<ClusterView, "members">): readonly FaultView[] =>
  mergeFaults(members.flatMap(({ status }) => status?.clientFaults ?? []));

/** Returns the running masters that do not apply a fault, because they started after it was set. */
export const listMastersWithout = (view: ClusterView, fault: FaultView): readonly string[] =>
  listMastersFor(view, fault)
    .filter(({ status }) => !status?.clientFaults?.some(({ id }) => id === fault.id))
    .map(({ name }) => name);

/** Formats a fault for the CLI, with its "hits", which is the number of requests or watches that it has affected so far. */
export function describeClientFault(fault: FaultView, missingOn: readonly string[] = []): string {
  const remaining = fault.leftMs === undefined ? "" : `, ${Math.ceil(fault.leftMs / 1_000)} s left`;
  const gaps = missingOn.length === 0 ? "" : `, not set on ${missingOn.join(", ")}`;
  return `fault for ${fault.user}: ${formatFault(fault)} (${fault.hits} ${fault.hits === 1 ? "hit" : "hits"}${remaining}${gaps})`;
}

/** Sets the fault on all masters that run on this machine. If that fails for any of them, removes it from the others and throws. */
export async function setClientFault(view: ClusterView, requested: ClientFault): Promise<FaultView> {
  const fault = completeAndValidate(view, requested);
  const masters = selectMasters(view, fault);
  // The ID is derived from the fault's fields, so that setting the same fault again replaces the earlier one.
  const id = [fault.kind, fault.side, fault.user, fault.target, fault.verb, fault.name].filter(Boolean).join(" ");

  const responses = await sendFault(masters, id, fault, view.dataDir);
  const failedIndex = responses.findIndex(({ status }) => status === "rejected");
  const successes = responses.filter((result) => result.status === "fulfilled");
  const [activeFault] = mergeFaults(successes.flatMap(({ value: { set: faultOnMaster } }) => faultOnMaster ?? []));
  if (failedIndex >= 0 || activeFault === undefined) {
    await endClientFault(view, id);
    const { reason } = responses[failedIndex] as PromiseRejectedResult;
    throw new ClientFaultError(describeInjectorError(masters[failedIndex]?.name ?? "", reason));
  }

  // A fault can use up its hits immediately, on watches that are already open.
  if (isFinished(activeFault)) await endClientFault(view, id);
  return activeFault;
}

/** A fault with a lasting effect, such as holding back watch events, must stay set after its last hit. */
const isFinished = (fault: FaultView): boolean => fault.hits >= maxHits(fault) && !getFaultDefinition(fault.kind).hasLastingEffect;

/** Some faults, such as an expired watch, refer to a revision. It defaults to the current one. */
function completeAndValidate(view: ClusterView, requested: ClientFault): ClientFault {
  const currentRevision = Math.max(1, ...view.members.map(({ status }) => status?.revision ?? 0));
  const needsRevision = isFaultKind(requested.kind) && getFaultDefinition(requested.kind).extraParameter === "revision";
  const fault = needsRevision ? { revision: currentRevision, ...requested } : requested;

  const problem = validateFault(fault);
  if (problem !== undefined) throw new ClientFaultError(problem);
  if ((fault.revision ?? 0) > currentRevision) throw new ClientFaultError(`the store is only at revision ${currentRevision}`);
  if (getFaultDefinition(fault.kind).injectionPoint === "connection")
    throw new ClientFaultError(
      `${fault.kind} is only available in trimast try and the trimast/testing library: ${CONNECTION_FAULT_ALTERNATIVES[fault.kind]}`,
    );
  return fault;
}

/** Every master serves the store, but only some may serve the Kubernetes API. */
function listMastersFor(view: ClusterView, fault: ClientFault): readonly MemberView[] {
  const servesApi = ({ name }: MemberView): boolean =>
    view.file.spec.masters.some((spec) => spec.name === name && spec.apiUrl !== undefined);
  return runningMembers(view).filter((master) => fault.side === "store" || servesApi(master));
}

function selectMasters(view: ClusterView, fault: ClientFault): readonly MemberView[] {
  const masters = listMastersFor(view, fault);
  if (masters.length > 0) return masters;
  throw new ClientFaultError(
    "no master on this machine is running the Kubernetes API; to target clients of the store, use a store fault (--store)",
  );
}

async function sendFault(masters: readonly MemberView[], id: string, fault: ClientFault, dataDir: string | undefined) {
  // A fault can be limited to a number of hits in the whole cluster, so the masters count their hits in a shared file. Each master is
  // identified in that file by its index.
  const counterFile = masters.length > 1 && dataDir !== undefined ? resolve(ownedPath(dataDir, `fault-${randomUUID()}.tally`)) : undefined;
  const responses = await Promise.allSettled(
    masters.map((master, index) => sendToInjector(master, createSetRequest(id, fault, counterFile, index))),
  );
  // The masters keep the deleted file open until the fault ends.
  if (counterFile !== undefined) await rm(counterFile, { force: true });
  return responses;
}

function describeInjectorError(master: string, error: unknown): string {
  const { message } = error as Error;
  return error instanceof ControlRefused ? message : `${master} did not respond: ${message}`;
}

/** A paused master gets the request too. It waits in that master's socket, and ends the fault when the master is resumed. */
export async function endClientFault(view: ClusterView, id: string): Promise<void> {
  const masters = view.members.filter(({ state, process }) => process !== undefined && state !== "down" && state !== "removed");
  await Promise.allSettled(
    masters.map((master) =>
      sendToInjector(master, { kind: "end", id }, master.state === "running" ? {} : { timeoutMs: UNANSWERED_SEND_MS }),
    ),
  );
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
