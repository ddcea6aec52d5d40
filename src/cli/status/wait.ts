import {
  type ClusterView,
  isHealthy,
  isUnreachableRemote,
  listAlarms,
  pause,
  pollUntil,
  servesApi,
  verdictOf,
} from "../../cluster/members/index.ts";
import { OperationError } from "../../operations/base/index.ts";
import { observeWholeCluster } from "../../operations/observe/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { WAIT_TIMEOUT_MS } from "../limits.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { ok } from "../style.ts";

export const CONDITIONS = ["quorum", "leader", "ready"] as const;
export type Condition = (typeof CONDITIONS)[number];
export interface WaitFlags {
  readonly for: Condition;
  readonly timeout?: string;
  readonly dataDir?: string;
}

/**
 * `quorum` holds if a majority is up and its election is not overdue, and `leader` if there is also a leader. `ready` needs a healthy
 * cluster, in which every master that reports its state follows that leader. If the API was tried, it must be ready too.
 */
export function holds(condition: Condition, view: ClusterView): boolean {
  switch (condition) {
    case "quorum":
      return verdictOf(view) === "quorum";
    case "leader":
      return view.quorum.leader !== null;
    case "ready":
      return (
        isHealthy(view) &&
        apiNote(view) === "" &&
        view.members.every(
          (m) =>
            m.state === "removed" ||
            (m.state === "connected" && m.status === undefined) ||
            (m.status?.leader === view.quorum.leader && m.status.sickness === undefined),
        )
      );
  }
}

/** Names the members elsewhere that did not report their state, such as those that require a login. */
export function unknownNote(view: ClusterView | undefined): string {
  const names = (view?.members ?? [])
    .filter((m) => isUnreachableRemote(m) || (m.state === "connected" && m.status === undefined))
    .map((m) => m.name);
  if (view?.isApiUnknown) names.push("the API");
  return names.length === 0 ? "" : `; the state of ${names.join(", ")} is unknown from here`;
}

const alarmNote = (view: ClusterView | undefined): string =>
  (view === undefined ? [] : listAlarms(view)).map((alarm) => `; the alarm ${alarm} is active`).join("");

/** Returns why the API is not ready. Any master may respond at the shared address, so each local one must be ready. */
function apiNote(view: ClusterView | undefined): string {
  if (view?.api === undefined) return "";
  const { url, state, unreadyMasters } = view.api;
  if (state !== "ready") return `; the API is not ready at ${url}`;
  return unreadyMasters.length === 0 ? "" : `; the API of ${unreadyMasters.join(", ")} is not ready`;
}

/** Each try of the API costs the starting masters several TLS handshakes. */
const API_RETRY_MS = 100;

export async function wait(flags: WaitFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout") ?? WAIT_TIMEOUT_MS;
  const began = performance.now();
  let latest: ClusterView | undefined;
  const view = await pollUntil(timeoutMs, async () => {
    latest = await observeWholeCluster(dataDir).catch((error: unknown) => {
      // Not started yet is what one waits for.
      if (error instanceof OperationError && error.reason === "notRunning") return undefined;
      throw error;
    });
    if (latest && flags.for === "ready" && holds("ready", latest) && servesApi(latest)) {
      latest = await (await import("../../operations/observe/api/index.ts")).withApiState(dataDir, latest);
      if (!holds("ready", latest)) await pause(API_RETRY_MS);
    }
    return latest && holds(flags.for, latest) ? latest : undefined;
  });
  if (!view)
    throw new CliError("TE0402", `no ${flags.for} within ${timeoutMs} ms${alarmNote(latest)}${apiNote(latest)}${unknownNote(latest)}`);
  const { up, members, leader, term } = view.quorum;
  out.print(
    ok(
      out.style,
      `${flags.for} after ${Math.round(performance.now() - began)} ms: ${up} of ${members} up, leader ${leader ?? "none"}, term ${term}${unknownNote(view)}`,
    ),
  );
  return EXIT.done;
}
