import { advise, type Fix, fixFor } from "../cluster/settings/index.ts";
import { EXIT, type ExitCode } from "./exit-codes.ts";

// Lists every error code of the CLI with its exit code, title, explanation and suggested fix. A master is one instance of the control
// plane, with a member of the etcd-compatible store.
//
// Some fixes depend on how the cluster was started, so `advise` and `fixFor` look them up by problem and kind of cluster. For example,
// a cluster is stopped with `trimast down` if it was started with `trimast up`, but with systemctl if it was set up with `trimast init`.

/** Advises replacing a master that lost its data if other masters exist, and restoring a backup otherwise. */
const replaceOrRestore: Fix = (clusterKind, name) =>
  `if there are other masters: ${advise("memberLost", clusterKind, { name })}; otherwise: ${advise("allDataLost", clusterKind)}`;

interface ErrorDefinition {
  readonly title: string;
  readonly exit: ExitCode;
  readonly why: string;
  readonly fix: Fix;
}
const defineError = (exit: ExitCode, title: string, why: string, fix: Fix): ErrorDefinition => ({ exit, title, why, fix });

/** `trimast explain` prints this table. A code is never reused for another error. */
export const ERRORS = {
  TE0001: defineError(EXIT.usage, "wrong usage", "The command line contains an unknown command, flag or argument.", "trimast --help"),
  TE0002: defineError(EXIT.usage, "wrong value", "A flag or an argument has an invalid value.", "trimast COMMAND --help"),
  TE0003: defineError(
    EXIT.failed,
    "unexpected error",
    "The error has no specific code. It was caused by a bug or by a failed system call.",
    "trimast doctor",
  ),
  TE0101: defineError(
    EXIT.usage,
    "the configuration is wrong",
    "A cluster configuration is not YAML, has an unknown key or a wrong value, or conflicts with the stored settings. The message says where.",
    "compare with cluster-configs/three-masters.yaml; editors check it with cluster-configs/cluster.schema.json",
  ),
  TE0102: defineError(
    EXIT.usage,
    "not a loopback address",
    "Without TLS anybody on the network could read and change everything, so `trimast up` and `trimast master` listen on loopback only. A non-loopback peer address also requires a CA that verifies the peers' certificates: `spec.tls.peer.trustedCaFile`.",
    "use 127.0.0.1 in the configuration, or set `spec.tls`",
  ),
  TE0103: defineError(
    EXIT.usage,
    "the data directory belongs to another set of masters",
    "A data directory records its masters: names and peer addresses are part of the cluster's identity.",
    fixFor("mastersMismatch"),
  ),
  TE0104: defineError(
    EXIT.failed,
    "a master could not start",
    "The error is shown above. If it comes from a master, see its log for details.",
    "trimast doctor",
  ),
  TE0105: defineError(
    EXIT.failed,
    "the data directory belongs to another cluster or member",
    "The write-ahead log records the cluster and member that wrote it. Opening it as another member would mix two histories.",
    "use the configuration that it was created with, or another --data-dir",
  ),
  TE0106: defineError(
    EXIT.failed,
    "the data was written by a newer version",
    "A file has a format or a setting that this program does not know. Ignoring it would be unsafe.",
    "run the newer version of trimast on this directory",
  ),
  TE0107: defineError(EXIT.failed, "a port is in use", "Another process listens on an address that a master needs.", fixFor("portInUse")),
  TE0108: defineError(
    EXIT.failed,
    "the master cannot repair its data",
    "The master's saved Raft term and vote are lost, its directory is an outdated copy, or no other member has the lost entries. The master does not start, because starting could lose acknowledged writes. Nothing was deleted; `trimast verify` shows what is damaged.",
    replaceOrRestore,
  ),
  TE0109: defineError(
    EXIT.failed,
    "cannot listen on an address",
    "The operating system did not allow binding to the address.",
    "trimast config print --show-origin",
  ),
  TE0110: defineError(
    EXIT.usage,
    "the directory holds files that are not Trimast's",
    "A cluster needs a dedicated directory, so that its files are not mixed with others. Nothing was written.",
    "specify a subdirectory that does not exist yet: --data-dir DIR/trimast",
  ),
  TE0111: defineError(
    EXIT.usage,
    "the directory holds the data of a real etcd",
    "etcd keeps its data in `member`, in a format of its own. Only `trimast etcd` converts it in place, and only directly after `etcdutl snapshot restore`. Nothing was written.",
    "for trimast etcd, follow docs/store/replacing-etcd.md; otherwise trimast import DATA-DIR, or use another --data-dir",
  ),
  TE0112: defineError(
    EXIT.failed,
    "a key is damaged",
    "This key cannot be regenerated: existing tokens or certificates depend on it. The cluster's data is intact.",
    "restore the file from a backup: the snapshot save command writes the keys to FILE.cluster",
  ),
  TE0113: defineError(
    EXIT.notReady,
    "the API cannot be reached",
    "The masters started, but the API does not respond at the address that clients use, or presents a certificate that is not the cluster's. The masters have been stopped.",
    "trimast doctor",
  ),
  TE0114: defineError(
    EXIT.failed,
    "certificates of the cluster are missing",
    "Masters on several machines trust each other through shared CAs. This master does not start, because the others would reject it if it created its own CAs.",
    "trimast certs --config FILE --out DIR, once and on one machine; then copy DIR/NAME to the data directory of each master",
  ),
  TE0115: defineError(
    EXIT.failed,
    "the disk is full",
    "The file system has no free space, or your disk quota is used up. Nothing that was acknowledged is lost.",
    "free some space there, then repeat the command",
  ),
  TE0116: defineError(
    EXIT.failed,
    "a file or directory cannot be read or written",
    "The path in the message belongs to another user, its mode forbids the access, or its file system is mounted read-only. It may be a single file, such as one that a run with sudo left behind. The data is not damaged, so do not delete anything.",
    "give this user access to the file or directory in the message; if its file system is read-only, remount it read-write",
  ),
  TE0117: defineError(
    EXIT.failed,
    "the file system is not supported",
    "Masters need locks in their data directory, and Unix sockets or symbolic links. Network file systems and shared folders may not support them.",
    fixFor("unsupportedFileSystem"),
  ),
  TE0118: defineError(
    EXIT.failed,
    "a restore did not finish",
    "A restore, an import, a replay or the conversion of etcd's files was interrupted, or is still running. Starting now would serve incomplete data.",
    "repeat that command: it discards what the interrupted one wrote",
  ),
  TE0119: defineError(
    EXIT.failed,
    "a master has lost its data",
    "The master has run before, but its directory is empty. With its old member ID it could vote twice and elect a leader that is missing acknowledged writes. As the only member, it would start an empty cluster.",
    replaceOrRestore,
  ),
  TE0120: defineError(
    EXIT.failed,
    "there is data of another cluster",
    "This master is new, has data from before a restore, belongs to a cluster that the others have replaced, or has data both in its directory and in the folder `member` there. If it ran, there could be two clusters with the same certificates.",
    fixFor("memberLost"),
  ),
  TE0121: defineError(
    EXIT.failed,
    "--force-new-cluster is not needed",
    "The flag removes all other members, and drops writes that only they have. Use it only if the quorum is permanently lost. It takes effect only once.",
    "start without the flag",
  ),
  // spec.front is the address that clients use to reach the API servers. spec.holdFront makes it a virtual IP that the masters manage.
  TE0130: defineError(
    EXIT.usage,
    "this machine cannot assign the virtual IP",
    "With spec.holdFront, a master adds the virtual IP in spec.front to its network interface. It must be an unused address of a subnet that all masters share.",
    "set spec.front to such an address, and run the master as root on Linux",
  ),
  TE0201: defineError(
    EXIT.failed,
    "no cluster is running",
    "No cluster was started in this data directory, or all its masters are stopped.",
    fixFor("needsStart"),
  ),
  TE0202: defineError(EXIT.usage, "no such master", "The name is not one of this cluster's masters.", "trimast status"),
  TE0203: defineError(
    EXIT.failed,
    "the master is in the wrong state",
    "The master is not in the state (running, paused or stopped) that the command requires.",
    "trimast status",
  ),
  TE0204: defineError(
    EXIT.failed,
    "a process did not respond",
    "The process did not react to the signal or request in time.",
    "trimast status",
  ),
  TE0205: defineError(
    EXIT.usage,
    "confirmation is required",
    "The command destroys data or cannot be undone, and there is no terminal on which to prompt for confirmation.",
    "repeat it with --yes",
  ),
  TE0206: defineError(
    EXIT.failed,
    "a cluster is running in this directory",
    "The command would remove files that running masters use.",
    (clusterKind) => `${advise("needsStop", clusterKind)}, then repeat the command`,
  ),
  TE0207: defineError(
    EXIT.failed,
    "the masters run a different release",
    "A master keeps its release until it is restarted, and commands work only with masters of 0.10.0 and later. A `trimast up` that runs in the foreground starts masters from its own installation of Trimast, until that command exits.",
    (clusterKind) => `stop the foreground command with ctrl-c, and run it again with the new release: ${advise("needsStart", clusterKind)}`,
  ),
  TE0208: defineError(
    EXIT.failed,
    "the upgrade cannot be finished yet",
    "The cluster's version is raised only while every member runs this release, is connected, and has the same data. Nothing was changed.",
    "run this release on the members listed in the message, or remove them; if their data differs: trimast verify",
  ),
  TE0251: defineError(
    EXIT.failed,
    "the keys cannot be rotated now",
    "The command must be run on a master that has the keys, all masters must run this release, and only one kind of key can be rotated at a time.",
    "trimast status",
  ),
  TE0252: defineError(
    EXIT.notReady,
    "a rotation is not finished",
    "Each phase of a key rotation begins only when all masters and nodes have confirmed the previous phase. The cluster keeps working in the meantime, however long that takes.",
    "start or remove the masters or nodes listed in the message, and repeat the command",
  ),
  TE0301: defineError(
    EXIT.locked,
    "the data directory is locked",
    "Another running process has the directory open, perhaps in another container. Two masters on one directory would destroy it. The lock is released when that process exits.",
    (clusterKind) => `${advise("needsStop", clusterKind)}, or end that process`,
  ),
  TE0302: defineError(
    EXIT.failed,
    "cluster.json cannot be read",
    "The file that describes this cluster is corrupt or from another version, and cannot be rebuilt from other files. The masters' data is intact.",
    fixFor("clusterFileLost"),
  ),
  TE0401: defineError(
    EXIT.quorumLost,
    "no quorum",
    "Fewer than a majority of the masters run, reach each other and have all their data. Writes and linearizable reads time out until a majority is back, so start the unreachable masters first. If they are permanently lost, or all respond but none can be elected, restore a backup or continue with the master that has the newest log. Writes that it has not received are then lost.",
    (clusterKind) =>
      `${advise("mastersDown", clusterKind)}; only if they are permanently lost, continue with a surviving master: ${advise("majorityLost", clusterKind)}`,
  ),
  TE0402: defineError(EXIT.notReady, "not ready in time", "The command timed out while waiting for a condition.", "trimast status"),
  TE0403: defineError(
    EXIT.quorumLost,
    "the request timed out",
    "The contacted masters are unresponsive, slow or partitioned from the others. Whether the cluster has a quorum is unknown from here. A write may still be carried out.",
    "trimast status",
  ),
  TE0404: defineError(
    EXIT.notReady,
    "a process exited after starting",
    "A master or a node that this command started has exited. Its log has the reason. The other processes keep running.",
    "trimast status",
  ),
  TE0501: defineError(
    EXIT.failed,
    "no endpoint is reachable",
    "No client address accepts a connection, or the connection broke during the request.",
    "trimast status",
  ),
  TE0502: defineError(EXIT.failed, "the store refused the request", "The store's error is above, in etcd's wording.", "trimast kv --help"),
  TE0503: defineError(
    EXIT.usage,
    "the API refused the request",
    "The API server's error is above.",
    "trimast kubectl get pods --all-namespaces",
  ),
  TE0504: defineError(
    EXIT.failed,
    "the service is not reachable from this machine",
    "None of its addresses accepts a connection from this machine: it has no ready pod, it is reachable only from pods, or another program uses its port.",
    "trimast kubectl get endpointslices; a service of type NodePort has a port on every node",
  ),
  TE0505: defineError(
    EXIT.failed,
    "there is no dashboard",
    "The masters run no API server, or the cluster's configuration disables the dashboard.",
    fixFor("noDashboard"),
  ),
  TE0601: defineError(
    EXIT.failed,
    "the snapshot cannot be read",
    "The file is not a Trimast or etcd snapshot, is incomplete, or its checksum does not match. Nothing was written.",
    "take a new snapshot: trimast snapshot save FILE",
  ),
  TE0602: defineError(
    EXIT.failed,
    "the directory is not empty",
    "A restore creates a new member's directory, and never overwrites existing files. Only `--in-place` replaces the data of a cluster of `up`.",
    fixFor("directoryHasData"),
  ),
  TE0603: defineError(
    EXIT.failed,
    "the backup's cluster file cannot be read",
    "A snapshot comes with a `.cluster` file that holds the keys and nodes of its cluster, and the components that its masters run. That file is damaged, or belongs to another snapshot.",
    "use --from DATA-DIR to read these from a data directory; without the file, the cluster gets the default components and new keys",
  ),
  TE0604: defineError(
    EXIT.failed,
    "the recording cannot be replayed",
    "The file is not a recording, was written by a newer Trimast, or does not contain the requested revision. Nothing was written.",
    "omit --to-revision, or make a new recording: trimast record FILE",
  ),
  TE0605: defineError(
    EXIT.failed,
    "the volumes of a backup cannot be saved or restored",
    "The files of PVCs are saved in a `.volumes` archive next to the snapshot. The archive is damaged or belongs to another snapshot, or the data directory already contains these volumes.",
    "move FILE.volumes away to restore the cluster without its volumes",
  ),
  TE0606: defineError(
    EXIT.failed,
    "the backup's encryption key is missing",
    "The backup has objects that were encrypted at rest, and the cluster's `encryptionConfig` cannot decrypt them. Nothing was written.",
    "set spec.encryptionConfig to a file with the backup's keys, and pass that configuration to up or run with --config FILE",
  ),
  TE0701: defineError(
    EXIT.usage,
    "the etcd flag is not supported yet",
    "It is one of etcd's flags, but this version does not implement the feature. The flag is rejected rather than ignored.",
    "leave it out",
  ),
  TE0702: defineError(EXIT.usage, "unknown etcd flag", "etcd has no such flag.", "trimast etcd --help"),
  TE0703: defineError(
    EXIT.usage,
    "flag and environment disagree",
    "The same setting comes from a flag and from an ETCD_ variable; etcd also rejects this.",
    "unset the environment variable or remove the flag",
  ),
  TE0801: defineError(
    EXIT.failed,
    "no Trimast node on this machine",
    "Images are stored by a node that uses Trimast's built-in container runtime. No such node has been started with these directories.",
    fixFor("noNode"),
  ),
  TE0802: defineError(EXIT.failed, "the image cannot be used", "The node's error is above.", "trimast image ls"),
  TE0803: defineError(
    EXIT.failed,
    "the image was not built",
    "Images are built with docker, podman, nerdctl or buildah, whichever is installed. buildah needs neither root nor a daemon.",
    "apt-get install -y --no-install-recommends buildah",
  ),
  // In TE0901 and TE0902, the "program" is the user's client or controller that `trimast run` or `trimast try` tests.
  TE0901: defineError(
    EXIT.usage,
    "the program does not start",
    "The program under test cannot be run, exits immediately, or sends no request to the cluster in KUBECONFIG or ETCD_ENDPOINTS.",
    "try it by itself: trimast run -- PROGRAM",
  ),
  TE0902: defineError(
    EXIT.notReady,
    "no verdict",
    "The test cannot tell whether the program handles faults correctly. It compares runs with faults against three baseline runs without faults, which must succeed, become idle, and agree on which objects exist.",
    "trimast try --help",
  ),
  TE1001: defineError(
    EXIT.failed,
    "the machine is in the wrong state",
    "`init` creates a cluster and `join` adds the machine to a cluster. After that, the systemd service runs Trimast on the machine. This command conflicts with the contents of the data directory. Nothing was changed.",
    "trimast status; to start over: trimast uninstall",
  ),
  TE1002: defineError(
    EXIT.failed,
    "the machine cannot join",
    "The master does not respond, does not have the CA that the token identifies, or rejects the token or the machine. The same command can be repeated.",
    "get a new join command by running this on a master: trimast token create",
  ),
  TE1003: defineError(
    EXIT.failed,
    "the cluster still needs this machine",
    "Without this machine, fewer than a majority of the voting masters would be healthy, or the machine's pods could not be moved to another node.",
    "trimast status",
  ),
  TE1004: defineError(
    EXIT.failed,
    "a recovery is not needed here",
    "`recover` makes a new cluster of one master, and drops writes that only the others have. Use it only if a majority is permanently lost. Nothing was changed.",
    "trimast status",
  ),
  TE1005: defineError(
    EXIT.failed,
    "the machine does not meet the service's requirements",
    "A node needs Linux, root and a few programs; the systemd service needs an IP address and an installed Trimast package, and the unit name trimast.service must be available. Nothing was changed.",
    "trimast doctor",
  ),
} as const satisfies Record<string, ErrorDefinition>;
export type ErrorCode = keyof typeof ERRORS;
