import { detectClusterKind, findLiveSupervisor, findUnfinishedSetup } from "../cluster/directory/index.ts";
import {
  brokenNow,
  type ClusterView,
  findApiProblems,
  findLinkProblems,
  hasQuorum,
  isUnreachableRemote,
  listAlarms,
  listClientFaults,
  type MemberView,
  replicationLag,
  verdictOf,
} from "../cluster/members/index.ts";
import { advise, stripHttpScheme } from "../cluster/settings/index.ts";
import { majority, omitUndefined, toOneLine } from "../lib/base/index.ts";
import { formatAge } from "../lib/base/words/index.ts";
import type { NodeVersions } from "../operations/observe/api/index.ts";
import type { Failover } from "../operations/observe/index.ts";
import { addDataDirToHint } from "./hints.ts";
import { kubeconfigExportCommand } from "./platform.ts";
import { bad, fromHome, ok, paint, type Style, sign, table, warn } from "./style.ts";

export interface StatusView extends ClusterView {
  /** This is null if the API does not respond, and undefined if the cluster is stopped or has no API. */
  readonly clusterNodes?: NodeVersions | null | undefined;
}

/** The shape of `status -o json`, which scripts depend on. */
export function statusJson(view: StatusView) {
  return {
    quorum: view.quorum,
    verdict: verdictOf(view),
    members: view.members.map((m) => ({
      name: m.name,
      pid: m.process?.pid ?? null,
      state: m.state,
      role: m.status?.role ?? null,
      term: m.status?.term ?? null,
      raftIndex: m.status?.raftIndex ?? null,
      appliedIndex: m.status?.appliedIndex ?? null,
      clientUrl: m.clientUrl,
      peerUrl: m.peerUrl,
      rssBytes: m.rssBytes,
      commitIndex: m.status?.commitIndex ?? null,
      ...omitUndefined({ release: m.status?.version, lastTerm: m.status?.lastTerm }),
      ...omitUndefined({ repairing: m.status?.repairing, outOfService: m.status?.outOfService }),
      ...omitUndefined({
        sickness: m.status?.sickness,
        lag: replicationLag(m, view),
        syncMs: m.status?.syncMs,
        backups: m.status?.backups,
        front: m.status?.front,
      }),
    })),
    links: findLinkProblems(view.members),
    problems: problemsOf(view),
    clientFaults: listClientFaults(view),
    ...omitUndefined({
      versions: newestStatus(view)?.versions,
      kubernetes: newestStatus(view)?.kubernetes?.release,
      certificatesExpire: view.certificatesExpire,
      api: view.api,
    }),
    ...(view.clusterNodes === undefined ? {} : { clusterNodes: view.clusterNodes }),
    ...(view.nodes?.length ? { nodes: view.nodes.map(({ name, pid, state }) => ({ name, pid: pid ?? null, state })) } : {}),
  };
}

/** Returns the status of the most up-to-date master, or undefined if no responding master has a state. */
function newestStatus({ members }: ClusterView) {
  const statuses = members.flatMap(({ status }) => (status?.versions === undefined ? [] : [status]));
  return statuses.sort((a, b) => b.appliedIndex - a.appliedIndex)[0];
}

function upgradeLines(style: Style, view: ClusterView): readonly string[] {
  const { versions, kubernetes } = newestStatus(view) ?? {};
  if (versions === undefined || versions.blockers.length > 0) return [];
  const next = addDataDirToHint("trimast finish-upgrade", view.dataDir);
  if (versions.cluster < versions.newest)
    return [ok(style, `all masters run this release, and can still go back to the one before. If they will not: ${next}`)];
  return kubernetes?.isBehind ? [ok(style, `the cluster serves Kubernetes ${kubernetes.release}. For the latest release: ${next}`)] : [];
}

function frontLines(style: Style, { members }: ClusterView): readonly string[] {
  const address = members.find(({ status }) => status?.front !== undefined)?.status?.front?.address;
  if (address === undefined) return [];
  const holders = members.filter(({ status }) => status?.front?.isHeld).map(({ name }) => name);
  return holders.length > 0
    ? [ok(style, `front ${address} is at ${holders.join(", ")}`)]
    : [warn(style, `front ${address} is at no master that answers: a healthy one takes it while there is a quorum`)];
}

function backupLines(style: Style, { members }: ClusterView): readonly string[] {
  const all = members.flatMap(({ name, status }) => (status?.backups === undefined ? [] : [{ name, ...status.backups }]));
  if (all.length === 0) return [];
  const ages = all.map(({ name, last }) => `${name} ${last === undefined ? "none yet" : `${formatAge(last.ageMs)} ago`}`);
  const isWell = all.every(({ isOverdue, failure }) => !isOverdue && failure === undefined);
  return [(isWell ? ok : warn)(style, `last backup: ${ages.join(", ")}`)];
}

const summaryLines = (style: Style, view: ClusterView): readonly string[] =>
  [quorumLines, frontLines, backupLines, upgradeLines].flatMap((lines) => lines(style, view));

export function statusText(style: Style, view: StatusView): string {
  const rows = [
    ["MEMBER", "STATE", "ROLE", "TERM", "INDEX", "COMMIT", "APPLIED", "CLIENT", "PID"],
    ...view.members.map((m) => narrow(style, m)),
  ];
  return [table(rows), "", ...nodeLines(style, view), ...summaryLines(style, view)].join("\n");
}
function nodeLines(style: Style, { nodes = [], clusterNodes }: StatusView): readonly string[] {
  const { real = [], hollow = [] } = clusterNodes ?? {};
  const rows = [...new Set([...nodes, ...real].map(({ name }) => name))].map((name) => {
    const local = nodes.find((node) => node.name === name);
    const { ready, release } = real.find((node) => node.name === name) ?? {};
    const state = local?.state ?? (ready === null ? "unknown" : ready ? "ready" : "not ready");
    const color = state === "running" || state === "ready" ? "green" : "red";
    return [name, paint(style, color, state), String(local?.pid ?? "-"), release ?? "unknown"];
  });
  rows.push(...hollow.map(({ count, release }) => [`${count} hollow`, "-", "-", release ?? "unknown"]));
  const unknown = clusterNodes === null ? [warn(style, "the nodes and their releases are unknown: the API has not responded")] : [];
  return rows.length === 0 ? unknown : [table([["NODE", "STATE", "PID", "RELEASE"], ...rows]), "", ...unknown];
}

export function statusWide(style: Style, view: StatusView): string {
  const logHead = ["LOG TERM", "INDEX", "COMMIT", "APPLIED"];
  const head = ["MEMBER", "STATE", "ROLE", "TERM", ...logHead, "LAG", "RSS", "CPU", "UP", "PID", "CLIENT", "PEER", "RELEASE"];
  const rows = view.members.map((m) => {
    const [name = "", state = "", role = "", term = "", index = "", commit = "", applied = "", client = ""] = narrow(style, m);
    const lag = String(replicationLag(m, view) ?? "-");
    const extra = [lag, megabytes(m.rssBytes), cpuShare(m), m.status?.upMs ? formatAge(m.status.upMs) : "-", String(m.process?.pid ?? "-")];
    const log = [String(m.status?.lastTerm ?? "-"), index, commit, applied];
    return [name, state, role, term, ...log, ...extra, client, stripHttpScheme(m.peerUrl), m.status?.version ?? "-"];
  });
  const day = view.certificatesExpire?.split("T")[0];
  const expiry = day === undefined ? [] : [`    the first certificate of this machine expires on ${day}; it is renewed in its last month`];
  return [table([head, ...rows]), "", ...nodeLines(style, view), ...summaryLines(style, view), ...expiry].join("\n");
}

function shownState(m: MemberView): string {
  if (m.isStarting) return "starting";
  if (m.status?.repairing !== undefined) return "repairing";
  if (m.status?.outOfService !== undefined) return "out of service";
  if (m.status?.sickness !== undefined) return "sick";
  return isUnreachableRemote(m) ? "unknown" : m.state;
}

function narrow(style: Style, m: MemberView): string[] {
  const s = m.status;
  const shown = shownState(m);
  const isHealthy = shown === "running" || shown === "connected";
  const state = paint(style, isHealthy ? "green" : ["paused", "repairing", "starting"].includes(shown) ? "yellow" : "red", shown);
  const text = (n: number | undefined): string => (n === undefined ? "-" : String(n));
  return [
    m.name,
    state,
    s?.role ?? "-",
    text(s?.term),
    text(s?.raftIndex),
    text(s?.commitIndex),
    text(s?.appliedIndex),
    stripHttpScheme(m.clientUrl),
    text(m.process?.pid),
  ];
}

export const megabytes = (bytes: number): string => (bytes === 0 ? "-" : `${Math.round(bytes / 1024 / 1024)} MB`);
const cpuShare = (m: MemberView): string =>
  m.status?.upMs ? `${(m.status.cpuMicros / 10 / Math.max(1, m.status.upMs)).toFixed(1)}%` : "-";

export { formatAge };

/** In a stopped cluster, masters that are down are not listed as problems. */
export const problemsOf = (view: ClusterView): ReturnType<typeof brokenNow> =>
  brokenNow(view).filter(({ what }) => verdictOf(view) !== "stopped" || !what.endsWith(" is down"));
/** The advice depends on whether an `up` is still running, because that holds the directory. */
function startFix({ file, dataDir }: ClusterView): string {
  const unfinished = dataDir === undefined ? undefined : findUnfinishedSetup(dataDir);
  return unfinished?.fix ?? advise(findLiveSupervisor(file) === undefined ? "needsStart" : "mastersDown", detectClusterKind(dataDir));
}

/** A master that runs but is cut off does not count in `quorum.up`, so "up" would be the wrong word. */
export function describeUp({ members, quorum }: ClusterView): string {
  const running = members.filter((m) => (m.state === "running" || m.state === "connected") && m.status?.role !== "learner").length;
  if (running <= quorum.up) return "up";
  const hasHangingDisk = members.some(({ status }) => status?.sickness === "diskStalled" || status?.ownFaults?.disk?.kind === "hang");
  return hasHangingDisk ? "can store writes together" : "reach each other";
}
const problemLine = (style: Style, { what, fix }: ReturnType<typeof brokenNow>[number], { dataDir }: ClusterView): string =>
  warn(style, toOneLine(`${what}   fix: ${addDataDirToHint(fix, dataDir)}`));

/** How much more may fail, and what is broken now. */
export function quorumLines(style: Style, view: ClusterView): string[] {
  const { members, up, canLose, leader, term } = view.quorum;
  const lines: string[] = [];
  const are = describeUp(view);
  const verdict = verdictOf(view);
  if (verdict === "stopped") lines.push(warn(style, `stopped   start: ${addDataDirToHint(startFix(view), view.dataDir)}`));
  else if (verdict === "unknown")
    lines.push(bad(style, `${up} of ${members} known to be up: whether there is a quorum is unknown from here`));
  else if (verdict === "noQuorum" && hasQuorum(view.quorum))
    lines.push(bad(style, `${up} of ${members} ${are}, but NO LEADER is elected. Writes time out.`));
  else if (verdict === "noQuorum")
    lines.push(bad(style, `${up} of ${members} ${are}: NO QUORUM. Writes time out; ${majority(members)} are needed.`));
  else if (leader === null) lines.push(warn(style, `${up} of ${members} ${are}, no leader yet`));
  else if (listAlarms(view).length > 0)
    lines.push(bad(style, `${up} of ${members} ${are}, ${leader} leads in term ${term}, but an ALARM is active. Writes are refused.`));
  else
    lines.push(
      (canLose > 0 && findApiProblems(view, detectClusterKind(view.dataDir)).length === 0 ? ok : warn)(
        style,
        `${up} of ${members} ${are}, ${leader} leads in term ${term}: ${margin(canLose)}`,
      ),
    );
  for (const b of problemsOf(view)) lines.push(problemLine(style, b, view));
  return lines;
}
export const margin = (canLose: number): string => (canLose > 0 ? `can lose ${canLose} more` : "losing one more stops writes");

export interface ReadyFacts {
  readonly version: string;
  readonly dataDir: string;
  readonly readyMs: number;
  readonly clientUrls: readonly string[];
  /** Every user of this machine may read and write the store. */
  readonly isOpen: boolean;
  /** The addresses of `--listen` and `--open-store` that the URLs do not show. */
  readonly apiBindHost?: string;
  readonly storeBindHost?: string;
  /** The API's address, and the file that clients of it need. */
  readonly api?: { readonly url: string; readonly kubeconfig: string };
  /** Of kubectl, in the file where it looks for contexts. */
  readonly context?: { readonly name: string; readonly file: string; readonly isCurrent: boolean };
  /** A link that opens it once. */
  readonly dashboard?: string;
  readonly leader: string;
  readonly term: number;
  readonly pids: readonly (readonly [string, number])[];
  readonly keys: boolean;
  readonly detached: boolean;
  /** The container image has no kubectl, and its files are not those of the user's machine. */
  readonly isInImage?: boolean;
}

/** At most twelve lines: what runs, where, and what to type next. */
export function readyBlock(style: Style, f: ReadyFacts): string {
  const n = f.clientUrls.length;
  const dot = ` ${sign(style, "dot")} `;
  const arrow = paint(style, "green", sign(style, "arrow"));
  const title = paint(style, "bold", `trimast v${f.version}`);
  const endpoints = f.clientUrls.map(stripHttpScheme).join(",");
  const apiNote = f.apiBindHost === undefined ? "" : `   also open on ${f.apiBindHost}; --listen 127.0.0.1 closes it`;
  const localStoreNote = f.isOpen ? "   open to every user of this machine: docs/security/access.md" : "";
  const storeNote = f.storeBindHost === undefined ? localStoreNote : `   also open on ${f.storeBindHost}`;
  const api = f.api === undefined ? [] : [`  ${arrow}  API      ${f.api.url}${apiNote}`];
  // The reader is outside the container, where neither its files nor the dashboard on its loopback can be reached.
  if (f.api !== undefined && !f.isInImage) api.push(`  ${arrow}  ${kubeconfigExportCommand(f.api.kubeconfig)}`);
  const context = f.isInImage ? undefined : f.context;
  const kubectl = context === undefined || context.isCurrent ? "kubectl" : `kubectl --context ${context.name}`;
  if (context !== undefined)
    api.push(`  ${arrow}  context  ${context.name}${context.isCurrent ? ", which kubectl uses now" : ""}   in ${fromHome(context.file)}`);
  const apiHint = f.isInImage ? "trimast kubeconfig --for NAME --role cluster-admin --server PUBLISHED_URL" : `${kubectl} get namespaces`;
  const tries = [
    ...(f.api === undefined ? [] : [apiHint]),
    "trimast kv put hello world",
    "trimast kill leader",
    f.detached ? "trimast down" : f.keys ? "press h + enter for help" : "ctrl-c stops",
  ];
  const page = f.dashboard === undefined || f.isInImage ? [] : [`  ${arrow}  page     ${f.dashboard}${f.keys ? "   o opens it" : ""}`];
  return [
    `  ${title}   ${n} master${n === 1 ? "" : "s"}${dot}data ${f.dataDir}   ready in ${paint(style, "bold", `${Math.round(f.readyMs)} ms`)}`,
    "",
    ...api,
    ...page,
    `  ${arrow}  etcd     ${endpoints}${storeNote}`,
    `  ${arrow}  leader   ${f.leader} in term ${f.term}   ${margin(n - majority(n))}`,
    `  ${arrow}  pids     ${f.pids.map(([name, pid]) => `${name} ${pid}`).join(dot)}`,
    `  try:  ${tries.map((t) => addDataDirToHint(t, f.dataDir)).join(`  ${sign(style, "dot")}  `)}`,
  ].join("\n");
}

interface Killed {
  readonly name: string;
  readonly pid: number;
}
/** This is the JSON output of `kill`. Its `name` and `pid` are those of the first master. */
export interface KillFacts extends Killed, Failover {
  readonly killed?: readonly Killed[];
}

function firstWriteRow(style: Style, { acknowledged }: Failover): string[] {
  if (acknowledged === undefined) return [warn(style, "no write was seen to succeed")];
  const { by, ms, kept, checkedRevision } = acknowledged;
  const checked = checkedRevision === undefined ? "" : ` up to revision ${checkedRevision}`;
  const lost = kept === undefined ? "" : kept ? `0 acknowledged writes lost${checked}` : "COMMITTED ENTRIES ARE MISSING FROM THE LOG";
  return [(kept === false ? bad : ok)(style, `first write acknowledged by ${by.join(",")}`), afterKill(ms), lost];
}
const afterKill = (ms: number): string => `t=+${Math.round(ms)} ms`;

export function killText(style: Style, f: KillFacts, view: ClusterView, autoRestart: boolean): string {
  const { members, up, canLose } = view.quorum;
  const kind = detectClusterKind(view.dataDir);
  const { killed = [f] } = f;
  const deaths = killed.map(({ name, pid }) => `${name} killed (pid ${pid}, SIGKILL)`);
  if (verdictOf(view) === "unknown")
    return warn(style, addDataDirToHint(`${deaths.join(", ")}. For the other machines: trimast status`, view.dataDir));
  const start = killed.length === 1 ? advise("down", kind, f) : advise("mastersDown", kind);
  const otherProblems = problemsOf(view)
    .filter(({ what }) => !what.endsWith(" is down"))
    .map((problem) => problemLine(style, problem, view));
  if (!hasQuorum(view.quorum)) {
    const effect = up === 0 ? "No master answers." : "Serializable reads go on; writes time out.";
    const fixes = [...new Set([start, advise("mastersDown", kind)])].join("      or      ");
    return [
      bad(style, `${deaths.join(", ")}. ${up} of ${members} ${describeUp(view)}: NO QUORUM. ${effect}`),
      addDataDirToHint(`    fix:  ${fixes}        why: trimast explain TE0401`, view.dataDir),
      ...otherProblems,
    ].join("\n");
  }
  const steps = deaths.map((death) => [bad(style, death), "t=0"]);
  if (f.elected) steps.push([ok(style, `${f.elected.name} elected, term ${f.elected.term}`), afterKill(f.elected.ms)]);
  steps.push(firstWriteRow(style, f));
  const next = verdictOf(view) === "noQuorum" ? "NO LEADER is elected." : `${margin(canLose)}.`;
  const restart = autoRestart ? "it is started again by itself" : `heal: ${start}${kind === "up" ? "   (auto-restart is off)" : ""}`;
  return [
    table(steps, ""),
    warn(style, `${up} of ${members} masters ${describeUp(view)}: ${next}   ${addDataDirToHint(restart, view.dataDir)}`),
    ...otherProblems,
  ].join("\n");
}
