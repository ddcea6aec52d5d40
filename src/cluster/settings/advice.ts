import { shellQuote } from "../../lib/base/words/index.ts";

// Error messages end with a suggested fix. The right command depends on how the cluster was started, so this table has
// the advice for each problem and each kind of cluster.

/**
 * How a cluster was started, which determines the commands that apply to it:
 * - "up": a cluster on one machine, started by `trimast up`.
 * - "run": a temporary test cluster.
 * - "master": a master (a control-plane process) started by `trimast master`.
 * - "init": a master that `trimast init` or `trimast join` installed as a systemd service.
 * - "worker": a worker machine that `trimast join` installed as a systemd service.
 * - "etcd": a store member started by `trimast etcd`.
 * - "apiserver": an API server without its own store.
 * - "kv": a store that is embedded in a program as a library.
 */
export const CLUSTER_KINDS = ["up", "run", "master", "init", "worker", "etcd", "apiserver", "kv", "unknown"] as const;
export type ClusterKind = (typeof CLUSTER_KINDS)[number];

export interface AdviceContext {
  /** The master or node that has the problem. */
  readonly name?: string | undefined;
  /** The data directory. Set it only for advice that goes to a log, because the CLI adds --data-dir to the commands that it prints. */
  readonly dataDir?: string | undefined;
  /** The `--config` of `trimast master`, which a new machine needs because it has no cluster.json yet. */
  readonly config?: string | undefined;
  readonly peerUrls?: readonly string[];
}
/** `other` is the fallback for kinds without an entry, so it must not mention a specific start command. */
type AdviceByKind = Partial<Record<ClusterKind, string>> & { readonly other: string };

const optionalFlag = (name: string, value: string | undefined): string => (value === undefined ? "" : ` --${name} ${shellQuote(value)}`);
const forSystemdMachines = (advice: string) => ({ init: advice, worker: advice });
const START_AGAIN = "start its service, or repeat the command that starts it";
const ON_A_MASTER = "repeat the command on a master; for this machine: systemctl status trimast";

/** Maps each problem to a function that returns the advice for each kind of cluster. */
const ADVICE = {
  /** The whole cluster is stopped, but the command needs it to be running. */
  needsStart: () => ({ up: "trimast up", ...forSystemdMachines("systemctl start trimast"), other: START_AGAIN }),
  /** The cluster is running, but the command needs it to be stopped. */
  needsStop: () => ({ up: "trimast down", ...forSystemdMachines("systemctl stop trimast"), other: "stop its service or process" }),
  /** A single master or node, given by `name`, is down. */
  down: ({ name = "NAME" }) => ({
    up: `trimast start ${name}`,
    ...forSystemdMachines("systemctl start trimast; journalctl -u trimast shows the cause"),
    other: START_AGAIN,
  }),
  mastersDown: () => ({
    up: "trimast start --all",
    ...forSystemdMachines("systemctl start trimast, on each master that is down"),
    other: "start the service or process of each member that is down",
  }),
  needsRestart: ({ name = "NAME" }) => ({
    up: `trimast restart ${name}`,
    ...forSystemdMachines("systemctl restart trimast"),
    other: "restart its service or process",
  }),
  /** The command needs a Kubernetes API server, and none is running for this data directory. */
  noApi: () => ({
    up: "trimast up",
    init: "systemctl start trimast",
    worker: ON_A_MASTER,
    master: "give the masters `apiserver` addresses in their configuration, and restart them",
    other: "specify the directory of a cluster that serves the API: --data-dir DIR",
  }),
  /** The masters run only the store. */
  storeOnly: () => ({
    up: "for a dashboard, start a cluster without --roles store; to look at this one: trimast status",
    worker: ON_A_MASTER,
    other: "give the masters `apiserver` addresses in their configuration, and restart them",
  }),
  noDashboard: () => ({
    up: "remove `dashboard: off` from the spec, and run trimast up",
    worker: ON_A_MASTER,
    other: "set spec.dashboard in the settings of masters that serve the API, and restart them",
  }),
  /** The masters listen only on loopback addresses, so other machines cannot reach them. */
  loopbackOnly: () => ({
    up: "trimast down, then trimast up --listen ADDRESS",
    other: "configure the masters with non-loopback addresses, and restart them",
  }),
  /** A master has stopped because its disk is full. This does not fit a failed command: after a restore, a start would found an empty cluster. */
  diskFull: () => ({
    up: "free some space there, then trimast up",
    ...forSystemdMachines("free some space there; then the service starts by itself"),
    other: "free some space there, then start it again",
  }),
  portInUse: () => ({
    up: "trimast up --ports auto, or stop the other process",
    ...forSystemdMachines("stop the other process"),
    other: "stop the other process, or configure another port",
  }),
  /** The file system of the data directory does not support locks or Unix sockets. */
  unsupportedFileSystem: () => ({
    up: "repeat the command with a directory on a local disk: --data-dir /var/tmp/$(id -un)/trimast",
    run: "set TMPDIR to a directory on a local disk",
    other: "move the data directory to a local disk",
  }),
  /** The data directory belongs to other masters: it was created with different master names or peer addresses. */
  mastersMismatch: () => ({
    up: "trimast up --data-dir OTHER, or trimast reset to start afresh",
    other: "use the configuration that the data directory was created with, or another --data-dir",
  }),
  /** The number of masters is to change. */
  needsResize: () => ({
    up: "trimast resize N",
    ...forSystemdMachines("to add a master, run trimast token create on a master; to remove one, run trimast remove NAME there"),
    master: "change the members with trimast etcdctl or trimast rejoin (see docs/operations/masters-by-hand.md)",
    etcd: "trimast etcdctl member add NAME --peer-urls=URL --endpoints=MEMBER, or trimast etcdctl member remove ID --endpoints=MEMBER",
    other: "add or remove members with the store's membership API",
  }),
  /** cluster.json, which holds the cluster's settings, is missing or unreadable. */
  clusterFileLost: () => ({
    up: "trimast up --config FILE, with the configuration that the cluster was made with: it writes the file again",
    ...forSystemdMachines("systemctl restart trimast; the service writes the file again"),
    other: "repeat the command that starts the cluster, with its --config FILE: it writes the file again",
  }),
  /** The command needs a local node that runs containers, and there is none. */
  noNode: () => ({
    up: "trimast up --runtime containers",
    other: "repeat the command on a machine that runs pods, or specify its node's --root-dir",
  }),
  /**
   * A Raft member has lost its data or its membership. It must be replaced by a new member, which replicates the data from the others.
   * For the kind "etcd", `dataDir` is the member's own directory.
   */
  memberLost: ({ name = "NAME", dataDir, config, peerUrls = ["URL"] }) => {
    const rejoin = `trimast rejoin ${shellQuote(name)}${optionalFlag("config", config)}${optionalFlag("data-dir", dataDir)}`;
    const add = `trimast etcdctl member add ${name} --peer-urls=${peerUrls.join()} --endpoints=OTHER_MEMBER`;
    return {
      up: rejoin,
      master: rejoin,
      ...forSystemdMachines("run trimast token create on a master, and then the command that it prints on this machine"),
      etcd: `move ${dataDir === undefined ? "its directory" : shellQuote(dataDir)} away; trimast etcdctl member remove ID --endpoints=OTHER_MEMBER, if the cluster lists this member; ${add}; then start it with --initial-cluster-state existing and the --initial-cluster that etcdctl prints`,
      kv: "on a running member, call api.memberRemove (if this one is listed) and api.memberAdd; then open an empty directory with join: true",
      other: "remove the member from its cluster, and add it again",
    };
  },
  /** A majority of the Raft members is permanently lost, so a new cluster must be forced from a surviving member. */
  majorityLost: ({ name = "NAME", dataDir, config }) => {
    const force = `trimast master --name ${shellQuote(name)}${optionalFlag("config", config)}${optionalFlag("data-dir", dataDir)} --force-new-cluster`;
    return {
      up: `trimast down${optionalFlag("data-dir", dataDir)}, then ${force}`,
      master: `stop all masters, then ${force}`,
      init: "trimast recover",
      worker: "trimast recover, on a master",
      etcd: "start it once with --force-new-cluster",
      other: "stop all members, and force a new cluster from one (see docs/operations/recovery.md)",
    };
  },
  /** A restore has found files in its directory. */
  directoryHasData: () => ({
    up: "choose another --data-dir; to take the cluster there back to a backup: trimast snapshot restore FILE --in-place",
    other: "choose another --data-dir",
  }),
  /** No member has the data any more, so it must be restored from a backup. */
  allDataLost: ({ dataDir }) => {
    const restore = `trimast snapshot restore FILE${optionalFlag("data-dir", dataDir)}`;
    return { up: restore, master: restore, init: "trimast recover --from BACKUP", other: "restore a snapshot of the store" };
  },
} satisfies Record<string, (context: AdviceContext) => AdviceByKind>;
export type Problem = keyof typeof ADVICE;
export const PROBLEMS = Object.keys(ADVICE) as readonly Problem[];

/** Returns the fix for a problem in this kind of cluster. Every message whose advice depends on the kind gets it here. */
export function advise(problem: Problem, kind: ClusterKind, context: AdviceContext = {}): string {
  const byKind: AdviceByKind = ADVICE[problem](context);
  return byKind[kind] ?? byKind.other;
}

/** The advice in an error. It is a function if it depends on the kind of cluster, because the kind is looked up only when printing. */
export type Fix = string | ((kind: ClusterKind, name?: string) => string);
/** Returns a `Fix` that calls `advise` later. `defaultName` is the affected master or node, unless the fix is called with a name. */
export const fixFor =
  (problem: Problem, defaultName?: string): Fix =>
  (kind, name = defaultName) =>
    advise(problem, kind, { name });
export const resolveFix = (fix: Fix, kind: ClusterKind, name?: string): string => (typeof fix === "string" ? fix : fix(kind, name));
