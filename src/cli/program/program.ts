import { Command, CommanderError, Option } from "commander";
import { ROLES, VERSION } from "../../cluster/settings/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { addClusterSelectionFlags, CLUSTER_DIRECTORY, choosesClusterByFlag } from "../which-cluster.ts";
import { addArgumentChecks } from "./argument-checks.ts";
import { addTestingCommands, kubernetesOption } from "./clients.ts";
import { addHelp } from "./help.ts";
import { addKeyCommands } from "./keys.ts";
import { addStore, withConnection, withStoreCredentials } from "./kv.ts";
import { addMachineCommands } from "./machines.ts";

/** Parses and runs a command of Trimast's own, and returns its exit code. */
export async function runProgram(args: readonly string[], out: Out): Promise<ExitCode> {
  const result: { code: ExitCode } = { code: EXIT.done };
  const program = buildProgram(out, (code) => {
    result.code = code;
  });
  try {
    const [first = "--help", ...rest] = args;
    await program.parseAsync([first === "version" ? "--version" : first, ...rest], { from: "user" });
  } catch (error) {
    if (!(error instanceof CommanderError)) throw error;
    if (error.exitCode === 0) return EXIT.done;
    throw new CliError("TE0001", error.message.replace(/^error: /, ""), { fix: fixFor(program, args) });
  }
  return result.code;
}
function fixFor(program: Command, args: readonly string[]): string {
  const verb = program.commands.find((c) => c.name() === args[0]);
  return verb ? `trimast ${verb.name()} --help` : "trimast --help";
}

type Done = (code: ExitCode) => void;

export function buildProgram(out: Out, done: Done): Command {
  const program = new Command("trimast");
  program.enablePositionalOptions().version(`trimast v${VERSION}`, "-V, --version").showSuggestionAfterError(true);
  addRunning(program, out, done);
  addMachineCommands(program, out, done);
  addCertificates(program, out, done);
  addKeyCommands(program, out, done);
  addApi(program, out, done);
  addNodes(program, out, done);
  addImages(program, out, done);
  addLife(program, out, done);
  addFaults(program, out, done);
  addTestingCommands(program, out, done, describesCluster);
  addLooking(program, out, done);
  addStore(program, out, done);
  addOthers(program, out, done);
  // These entries exist only for the help. `runCommandLine` runs the commands itself.
  program.command("etcd [flags...]").allowUnknownOption();
  program.command("etcdctl [args...]").allowUnknownOption();
  addHelp(program);
  addArgumentChecks(program);
  for (const command of [program, ...program.commands]) quiet(command, out);
  return program;
}

/** Errors are thrown and printed once, as a CliError. */
function quiet(command: Command, out: Out): void {
  command.exitOverride();
  command.configureOutput({ writeOut: (text) => out.print(text.trimEnd()), writeErr: () => {}, outputError: () => {} });
  for (const inner of command.commands) quiet(inner, out);
}

/** For a command whose `--name` is another. */
const dataDir = (command: Command): Command => command.option("--data-dir <dir>", CLUSTER_DIRECTORY);

const ROLES_HELP = `components of each master, separated by commas; store is required (default: ${ROLES.join()})`;
const ALLOWED_USERS_HELP = "more local users that may use the store without TLS, separated by commas; * for all";

const describesCluster = (command: Command): Command =>
  command
    .option("--masters <n>", "number of masters: 1, 3 or 5 (default: 3)")
    .option("--roles <roles>", ROLES_HELP)
    .option("--nodes <n>", "hollow nodes that start with the masters (default: 3 with all roles)")
    .option("--runtime <containers>", "containers: a node on this machine that runs pods, without a container engine")
    .option("--container-nodes <n>", "with --runtime: how many such nodes there are on this machine (default: 1)")
    .option("--images <files...>", "with --runtime: image archives or OCI layouts that pods may use")
    .option("--from <file>", "create the cluster with the data of this backup; it gets its own keys and free ports")
    .addOption(kubernetesOption())
    .option("--dual-stack", "give Services and pods IPv6 addresses too; cannot be undone")
    .option("--scheduler-config <file>", "a KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1)")
    .option("--allowed-users <uids>", ALLOWED_USERS_HELP)
    .option("--config <file>", "a cluster configuration (cluster-configs/*.yaml)");

function addRunning(program: Command, out: Out, done: Done): void {
  describesCluster(addClusterSelectionFlags(program.command("up")))
    .option("--ports <auto>", "auto: use free ports instead of the default ones, and remember them in the data directory")
    .option("--listen <address>", "address of this machine on which the API listens; 0.0.0.0 for all (default: 127.0.0.1)")
    .option("--open-store <address>", "open the store's client ports on this address, or 0.0.0.0; whoever reaches them has every right")
    .option("--grpc-server <adapter>", "gRPC server of the etcd API: wire (built in, the default) or grpc-js")
    .option("--tls-san <names...>", "more host names and IP addresses of the API")
    .option("--no-context", "do not add the context trimast-NAME to your kubeconfig")
    .option("--detach", "return when ready; masters keep running as daemons")
    .option("--restart", "restart masters that die")
    .option("--json", "print one JSON object per event")
    .action(async (flags) => done(await (await import("../up/up.ts")).up(flags, out)));
  dataDir(program.command("master"))
    .requiredOption("--name <name>", "name of the master to run, as in the configuration")
    .option("--config <file>", "the cluster configuration")
    .option("--allowed-users <uids>", ALLOWED_USERS_HELP)
    .option("--roles <roles>", ROLES_HELP)
    .option("--scheduler-config <file>", "a KubeSchedulerConfiguration (kubescheduler.config.k8s.io/v1)")
    .option("--grpc-server <adapter>", "gRPC server of the etcd API: wire (built in, the default) or grpc-js")
    .addOption(
      new Option("--initial-cluster-state <state>", "new founds a cluster; existing joins one that has already added this member")
        .choices(["new", "existing"])
        .default("new"),
    )
    .option("--force-new-cluster", "after the quorum is lost for good, continue alone with this member's data; takes effect only once")
    .action(async (flags) => done(await (await import("../verbs/master.ts")).master(flags, out)));
}

function addCertificates(program: Command, out: Out, done: Done): void {
  addClusterSelectionFlags(program.command("certs"))
    .requiredOption("--config <file>", "the cluster configuration")
    .requiredOption("--out <dir>", "directory for the certificates; keep it, because machines that you add later need the same CAs")
    .action(async (flags) => done(await (await import("../verbs/certs.ts")).certs(flags, out)));
}

function addApi(program: Command, out: Out, done: Done): void {
  addClusterSelectionFlags(program.command("apiserver"))
    .requiredOption("--etcd-endpoints <urls>", "where the store is, separated by commas")
    .option("--etcd-cafile <file>", "CA certificate of the store")
    .option("--etcd-certfile <file>", "client certificate for the store")
    .option("--etcd-keyfile <file>", "key of the client certificate")
    .option("--listen <address>", "host:port of the API", "127.0.0.1:6443")
    .addOption(kubernetesOption())
    .action(async (flags) => done(await (await import("../verbs/apiserver.ts")).apiserver(flags, out)));
  // This entry exists only for the help. `runCommandLine` runs the command itself.
  program.command("kube-apiserver [flags...]").allowUnknownOption();
  program.command("driver").action(async () => done(await (await import("../verbs/driver.ts")).driver(out)));
  program
    .command("envtest")
    .option("--dir <dir>", "where the launchers go (default: a folder in ~/.cache/trimast/envtest)")
    .addOption(kubernetesOption())
    .action(async (flags) => done((await import("../verbs/envtest.ts")).envtest(flags, out)));
  addClusterSelectionFlags(program.command("kubectl [args...]"))
    .allowUnknownOption()
    .passThroughOptions()
    .action(async (args, flags) => done(await (await import("../verbs/kubectl.ts")).kubectl(args, flags)));
}

function addNodes(program: Command, out: Out, done: Done): void {
  addClusterSelectionFlags(program.command("why <pod>"))
    .option("-n, --namespace <namespace>", "namespace of the pod (default: default)")
    .option("--json", "print one JSON object")
    .action(async (pod, flags) => done(await (await import("../status/why.ts")).why(pod, flags, out)));
  addClusterSelectionFlags(program.command("dashboard"))
    .option("--open", "open it in the browser")
    .action(async (flags) => done(await (await import("../verbs/dashboard.ts")).dashboard(flags, out)));
  addClusterSelectionFlags(program.command("record [file]"))
    .option("--for <duration>", "stop after this time, such as 10m (default: when it is interrupted)")
    .option("--with-secrets", "also record the values of Secrets")
    .action(async (file, flags) => done(await (await import("../restore/record.ts")).record(file, flags, out)));
  addClusterSelectionFlags(program.command("replay <file>"), "directory for the replayed cluster; must be new (default: .trimast-replay)")
    .option("--to-revision <revision>", "show the cluster as it was at this revision (default: the last one)")
    .option("--detach", "return when it is ready")
    .action(async (file, flags) => done(await (await import("../restore/replay.ts")).replay(file, flags, out)));
  addClusterSelectionFlags(program.command("open <service>"))
    .option("-n, --namespace <namespace>", "namespace of the Service (default: default)")
    .action(async (service, flags) => done(await (await import("../verbs/open.ts")).open(service, flags, out)));
  const node = program
    .command("node")
    // Options behind a command are that command's: both have --kubeconfig.
    .enablePositionalOptions()
    .option("--kubeconfig <file>", "kubeconfig of the cluster to join")
    .option("--server <url>", "API server to join, with --token instead of a kubeconfig")
    .option("--token <token>", "bootstrap token, as trimast node token --command prints it")
    .option("--token-file <file>", "read the token from a file; - is standard input")
    .option(
      "--runtime <address>",
      "socket of containerd or CRI-O; or containers: no engine, runc or crun and conmon are enough",
      "unix:///run/containerd/containerd.sock",
    )
    .option("--images <files...>", "with --runtime containers: image archives or OCI layouts that pods may use")
    .option("--name <name>", "node name (default: the machine's)")
    .option("--address <ip>", "address at which masters and other nodes reach this machine (default: its first)")
    .option("--root-dir <dir>", "directory for the node's state", "/var/lib/trimast")
    .option("--cni-conf-dir <dir>", "CNI configuration of containerd or CRI-O; written if it is empty", "/etc/cni/net.d")
    .option("--no-services", "with containerd or CRI-O: leave Services and DNS to kube-proxy and CoreDNS")
    .option("--disable <addons>", "add-ons that this node does not run, separated by commas: volumes, load-balancer, ingress, metrics")
    .option("--seccomp-default", "containers that name no seccomp profile get the runtime's default one")
    .option(
      "--pod-logs-dir <dir>",
      "directory for the logs of pods; off keeps them in --root-dir (default: /var/log/pods as root, else off)",
    )
    .option(
      "--container-logs-dir <dir>",
      "directory for links to the pods' logs, for log collectors (default: /var/log/containers as root, else in the root directory; off: none)",
    )
    .option("--enable-system-log-query", "serve this machine's service logs through the node log API")
    .option("--image-credential-provider-config <path>", "a CredentialProviderConfig: plugins that supply registry credentials")
    .option("--image-credential-provider-bin-dir <dir>", "directory of these plugins")
    .option("--cloud-provider <external>", "external: a cloud controller manager gives the node its addresses, id and labels")
    .option("--pod-manifest-path <dir>", "static pod manifests (default: manifests, below the root directory)")
    .action(async (flags) => done(await (await import("../nodes/node-run.ts")).runNode(flags, out)));
  addHollowNodes(node, out, done);
  addClusterSelectionFlags(node.command("token"))
    .option("--ttl <duration>", "how long machines may join with it", "24h")
    .option("--command", "print a trimast node command for the joining machine, instead of a kubeconfig")
    .action(async (flags) => done(await (await import("../machines/token.ts")).nodeToken(flags, out)));
  addRuntime(node, out, done);
}

function addHollowNodes(node: Command, out: Out, done: Done): void {
  addClusterSelectionFlags(node.command("add"))
    .requiredOption("--hollow <n>", "number of nodes; they share one process")
    .option("--cpu <quantity>", "CPUs of each node (default: 32)")
    .option("--memory <quantity>", "memory of each node (default: 256Gi)")
    .option("--pods <n>", "pods that fit on each node (default: 110)")
    .option("--resources <name=amount...>", "further capacity, such as nvidia.com/gpu=8")
    .option("--labels <key=value...>", "labels of each node")
    .option("--taints <taint...>", "taints of each node, such as gpu=true:NoSchedule")
    .option("--zone <name>", "zone of all these nodes (default: zone-a, zone-b and zone-c in turn)")
    .option("--stages <files...>", "Stage files that decide the status of matching pods; other pods run and become ready")
    .option(
      "--heartbeat-factor <n>",
      "renew the nodes' Leases n times less often than a kubelet; a dead node is noticed n times later (default: 1)",
    )
    .option("--kubeconfig <file>", "kubeconfig of a cluster on other machines: the nodes stay in the foreground")
    .option("--first <n>", "with --kubeconfig: number of the first node (default: after the cluster's last)")
    .action(async (flags) => done(await (await import("../nodes/node.ts")).addNodes(flags, out)));
}

function addRuntime(node: Command, out: Out, done: Done): void {
  node
    .command("runtime")
    .option("--listen <address>", "socket of the runtime", "unix:///run/trimast/cri.sock")
    .option("--root-dir <dir>", "directory for images, containers and pods", "/var/lib/trimast/runtime")
    .option("--pod-cidr <range>", "addresses of pods, until a kubelet sets another range", "10.88.0.0/16")
    .option("--images <files...>", "image archives or OCI layouts that pods may use")
    .option("--mirror <urls...>", "registry mirrors, tried for every image, before its own")
    .action(async (flags) => done(await (await import("../nodes/node-runtime.ts")).nodeRuntime(flags, out)));
}

function addImages(program: Command, out: Out, done: Done): void {
  const verbs = () => import("../nodes/image.ts");
  const image = program.command("image");
  const command = (usage: string): Command =>
    choosesClusterByFlag((usage.startsWith("import ") ? dataDir : addClusterSelectionFlags)(image.command(usage)))
      .option("--root-dir <dir>", "root directory of a node that was started by trimast node (default: /var/lib/trimast)")
      .addOption(new Option("-o, --output <format>", "text or json").choices(["text", "json"]));
  const registry = (usage: string): Command =>
    command(usage)
      .option("--creds <user:password>", "registry credentials (default: those of docker login)")
      .option("--creds-file <file>", "read the credentials from a file; - is standard input");
  command("ls").action(async (flags) => done(await (await verbs()).imageList(flags, out)));
  command("import <files...>")
    .option("--name <name>", "name of the image, instead of any in the archive")
    .action(async (files, flags) => done(await (await verbs()).imageImport(files, flags, out)));
  command("rm <names...>").action(async (names, flags) => done(await (await verbs()).imageRemove(names, flags, out)));
  choosesClusterByFlag(addClusterSelectionFlags(image.command("build [args...]")))
    .usage("[options] -t NAME [options of docker build] FOLDER")
    .option("--root-dir <dir>", "root directory of a node that was started by trimast node (default: /var/lib/trimast)")
    .option("--engine <program>", "build program (default: the first that works)")
    .allowUnknownOption()
    .action(async (args, flags) => done(await (await import("../nodes/image-build.ts")).imageBuild(args, flags)));
  registry("pull <name>").action(async (name, flags) => done(await (await verbs()).imagePull(name, flags, out)));
  registry("push <name> [to]").action(async (name, to, flags) => done(await (await verbs()).imagePush(name, to, flags, out)));
}

const faultCommand = (program: Command, usage: string): Command =>
  addClusterSelectionFlags(program.command(usage)).addOption(new Option("-o, --output <format>", "text or json").choices(["text", "json"]));

function addLife(program: Command, out: Out, done: Done): void {
  const life = () => import("../verbs/lifecycle.ts");
  faultCommand(program, "start [names...]")
    .option("--all", "start all that are down")
    .action(async (names, flags) => done(await (await life()).start(names, flags, out)));
  faultCommand(program, "stop [masters...]").action(async (names, flags) =>
    done(await (await import("../verbs/stop.ts")).stop(names, flags, out)),
  );
  addClusterSelectionFlags(program.command("restart [names...]"))
    .option("--rolling", "restart one master at a time, the leader last, so that the quorum holds")
    .action(async (names, flags) => done(await (await import("../verbs/restart.ts")).restart(names, flags, out)));
  withStoreCredentials(addClusterSelectionFlags(program.command("resize <masters>"))).action(async (masters, flags) =>
    done(await (await import("../verbs/resize.ts")).resize(masters, flags, out)),
  );
  withConnection(program.command("rejoin <master>"))
    .option("--config <file>", "the cluster configuration, if the data directory does not have it or has an older one")
    .action(async (name, flags) => done(await (await import("../verbs/rejoin.ts")).rejoin(name, flags, out)));
  addClusterSelectionFlags(program.command("down")).action(async (flags) => done(await (await life()).down(flags, out)));
  addClusterSelectionFlags(program.command("reset"))
    .option("-y, --yes", "do not ask for confirmation")
    .action(async (flags) => done(await (await life()).reset(flags, out)));
}

function addFaults(program: Command, out: Out, done: Done): void {
  const faults = () => import("../verbs/faults.ts");
  const killing = () => import("../verbs/kill.ts");
  faultCommand(program, "kill <name|leader> [more...]").action(async (who, more, flags) =>
    done(await (await killing()).kill([who, ...more], flags, out)),
  );
  faultCommand(program, "pause <name|leader> [more...]").action(async (who, more, flags) =>
    done(await (await killing()).pauseMaster([who, ...more], flags, out)),
  );
  faultCommand(program, "resume <name> [more...]").action(async (who, more, flags) =>
    done(await (await killing()).resumeMaster([who, ...more], flags, out)),
  );
  faultCommand(program, "partition <names...>")
    .option("--for <duration>", "heal after this time, such as 10s")
    .action(async (names, flags) => done(await (await faults()).partition(names, flags, out)));
  const timed = (usage: string): Command => faultCommand(program, usage).option("--for <duration>", "heal after this time, such as 10s");
  timed("slow <name> <other|delay> [delay]")
    .usage("[options] <name> [other] <delay>")
    .option("--one-way", "delay only what the first master sends")
    .action(async (name, second, third, flags) =>
      done(await (await faults()).slow(third === undefined ? [name] : [name, second], third ?? second, flags, out)),
    );
  timed("cut <from> [to]")
    .option("--one-way", "drop only what the first master sends")
    .action(async (from, to, flags) => done(await (await faults()).cut(to === undefined ? [from] : [from, to], flags, out)));
  timed("disk <name>")
    .option("--slow <delay>", "each sync of its log and state is delayed by this time, such as 300ms")
    .option("--hang", "writes and syncs wait until the disk is healed")
    .action(async (name, flags) => done(await (await faults()).disk(name, flags, out)));
  timed("clock <name> <offset>")
    // An offset such as -5m looks like an option. A real unknown option is still refused, as an extra argument.
    .allowUnknownOption()
    .action(async (name, offset, flags) => done(await (await faults()).clock(name, offset, flags, out)));
  faultCommand(program, "heal").action(async (flags) => done(await (await faults()).heal(flags, out)));
}

function addLooking(program: Command, out: Out, done: Done): void {
  program
    .command("ls")
    .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json", "yaml", "name"]))
    .option("--json", "the same as -o json")
    .action(async (flags) => done(await (await import("../status/ls.ts")).listClusters(flags, out)));
  addClusterSelectionFlags(program.command("status"))
    .addOption(new Option("-o, --output <format>", "output format").choices(["text", "json", "yaml", "wide", "name"]))
    .option("-w, --watch", "print it again whenever it changes, until interrupted")
    .action(async (flags) => done(await (await import("../status/status.ts")).status(flags, out)));
  addClusterSelectionFlags(program.command("raft"))
    .option("-f, --follow", "keep telling what happens, until interrupted")
    .addOption(
      new Option("-o, --output <format>", "text or json; with --follow, json has one event on each line").choices(["text", "json"]),
    )
    .action(async (flags) => done(await (await import("../status/raft.ts")).raft(flags, out)));
  addClusterSelectionFlags(program.command("wait"))
    .addOption(new Option("--for <condition>", "condition to wait for").choices(["quorum", "leader", "ready"]).default("ready"))
    .option("--timeout <duration>", "exit with code 3 after this time (default: 30s)")
    .action(async (flags) => done(await (await import("../status/wait.ts")).wait(flags, out)));
  program.command("health").action(async () => done(await (await import("../status/health.ts")).health(out)));
  addClusterSelectionFlags(program.command("top"))
    .option("--watch", "refresh every second")
    .action(async (flags) => done(await (await import("../status/top.ts")).top(flags, out)));
  addClusterSelectionFlags(program.command("logs [names...]"))
    .option("-f, --follow", "keep printing new lines until interrupted")
    .action(async (names, flags) => done(await (await import("../status/logs.ts")).logs(names, flags, out)));
  addClusterSelectionFlags(program.command("doctor")).action(async (flags) =>
    done(await (await import("../status/doctor.ts")).doctor(flags, out)),
  );
  program.command("explain [code]").action(async (code) => done((await import("../verbs/explain.ts")).explain(code, out)));
}

function addOthers(program: Command, out: Out, done: Done): void {
  addClusterSelectionFlags(program.command("config").command("print"))
    .option("--masters <n>", "number of masters: 1, 3 or 5")
    .option("--config <file>", "a cluster configuration")
    .option("--show-origin", "show where each value comes from")
    .addOption(new Option("-o, --output <format>", "text or json").choices(["text", "json"]))
    .action(async (flags) => done(await (await import("../verbs/config.ts")).configPrint(flags, out)));
}
