import type { Command } from "commander";

// Holds the descriptions and examples that `trimast --help` prints, and attaches them to the commands. The commands'
// flags are declared in the other files of this directory. A "master" is a control-plane process with a store member, and
// a "container node" is a node that runs real containers, unlike a simulated (hollow) one.

/** A command's description, then its examples without the leading `trimast`. */
type Entry = readonly [description: string, ...examples: string[]];

export const DESCRIPTION = "Trimast is a highly available Kubernetes API and etcd-compatible store in one npm package.";
export const FIRST_STEPS = ["up", "kubectl get nodes", "kill leader", "kv put hello world"];

/** Every command, under its heading in `trimast --help` and in that order. docs/setup/cli.md is generated from the help. */
export const HELP: Readonly<Record<string, Readonly<Record<string, Entry>>>> = {
  Cluster: {
    up: ["start a cluster on this machine, one process per master", "up", "up --masters 1 --runtime containers --detach"],
    down: ["stop all masters; the data stays", "down"],
    start: ["start stopped masters and nodes", "start m2", "start --all"],
    stop: ["stop the named masters without failing their clients' calls, or hollow nodes, and leave them down", "stop m2", "stop leader"],
    restart: [
      "restart the named masters, even on other machines; by default, restart all local processes but keep containers running",
      "restart --rolling",
    ],
    reset: ["stop all masters and delete their data", "reset --yes"],
    ls: ["list your clusters with their state, version, directory and kubectl context", "ls"],
    wait: ["wait until the cluster is ready, or has a quorum or leader", "wait --for ready --timeout 60s"],
  },
  "Fault injection": {
    kill: ["SIGKILL masters (and report the failover) or nodes and their pods", "kill leader", "kill node-1", "kill zone=zone-a"],
    pause: ["SIGSTOP masters, or freeze hollow nodes", "pause m2"],
    resume: ["let paused masters or hollow nodes continue", "resume m2"],
    partition: ["isolate masters or hollow nodes, as dropped packets do", "partition m1 --for 10s"],
    cut: [
      "cut off a master or a hollow node, or cut the link between two masters or the connections of a service under run --chaos",
      "cut m1 m2 --one-way",
      "cut m3",
    ],
    slow: [
      "delay the links of one master, the link between two, or the connections of a service under run --chaos",
      "slow m2 200ms",
      "slow m1 m2 1s --one-way",
    ],
    disk: ["make a master's disk slow or hang", "disk m2 --slow 300ms"],
    clock: ["shift a master's wall clock", "clock m2 +5m", "clock m2 -5m"],
    heal: ["end all injected faults and pauses, of masters, hollow nodes and clients", "heal"],
  },
  Testing: {
    try: [
      "test a client program under injected faults, and report those that break it",
      "try --setup crds.sh --steps steps.sh -- ./operator",
      "try --plan try/9.json -- ./operator",
    ],
    run: [
      "run a command with a temporary cluster in KUBECONFIG and ETCD_ENDPOINTS",
      "run -- ./e2e.sh",
      "run --chaos --faults all -- ./e2e.sh",
      "run --masters 1 -- helm install shop ./chart",
    ],
    fault: [
      "inject a fault into one client's requests; without arguments, list the faults",
      "fault --user my-operator watch-late secrets 3s",
      "fault --user system:anonymous --store write-timeout jobs/ --times 1",
    ],
    clients: ["show the clients with their watches, lag, faults and API misuse", "clients"],
    driver: ["host clusters in memory for pytest and Go, by JSON-RPC on standard input", "driver"],
  },
  Inspection: {
    status: ["show the masters, the leader and how many failures the cluster can tolerate", "status -o wide"],
    raft: ["show the ends of the masters' logs, and tell who won the last elections and why", "raft", "raft --follow"],
    health: ["the image's health check: exit with 0 if a master of this container serves with a quorum", "health"],
    logs: ["print the local masters' logs, merged by time", "logs m1 m2 --follow"],
    top: ["show each master's memory, CPU and log entries per second", "top --watch"],
    dashboard: ["print a single-use link to the dashboard", "dashboard --open"],
    doctor: ["check what this machine supports, for a bug report", "doctor"],
    config: ["show the configuration"],
    "config print": ["print the effective settings, named as in the configuration file", "config print --show-origin"],
    explain: ["explain an error code, or list all", "explain TE0401"],
    record: ["record store changes, quorum state and requests to a file for a bug report", "record fault.recording.gz --for 10m"],
    replay: ["serve a recording through an API server, with no controllers running", "replay fault.recording.gz --to-revision 4711"],
  },
  Kubernetes: {
    kubectl: ["run the kubectl on your PATH with this cluster's kubeconfig", "kubectl get pods --all-namespaces"],
    kubeconfig: [
      "print a kubeconfig for one user, with revocable permissions",
      "kubeconfig --for alice --role view --ttl 30d",
      "kubeconfig --for ci --role edit --namespace shop",
    ],
    why: ["show how each scheduler plugin rates each node for a pod", "why pod/web"],
    open: ["print the address of a Service on this machine", "open svc/web"],
    envtest: ["print a folder for KUBEBUILDER_ASSETS, so that envtest runs on Trimast", "envtest", "envtest --dir bin/trimast"],
    "kube-apiserver": ["run an API server with kube-apiserver's own flags", "kube-apiserver --version"],
    node: ["run this machine as a node, or manage other nodes", "node --kubeconfig join.kubeconfig --runtime containers"],
    "node add": ["start hollow nodes, which simulate pods without running them", "node add --hollow 100"],
    "node token": ["print a bootstrap kubeconfig with which a node joins", "node token --command"],
    "node runtime": ["serve only the container runtime (CRI v1), for crictl or a kubelet", "node runtime --images busybox.tar"],
    image: ["manage the images of this machine's nodes"],
    "image ls": ["list the images that pods can use without a pull", "image ls"],
    "image import": ["import docker, podman or OCI archives and layouts; - is standard input", "image import busybox.tar"],
    "image rm": ["remove image names; an image is deleted with its last name", "image rm shop:1"],
    "image build": ["build with docker, podman, nerdctl or buildah, and import the image", "image build -t shop:1 ."],
    "image pull": ["pull an image from its registry", "image pull busybox:1.35"],
    "image push": ["push an image to a registry, optionally under another name", "image push shop:1 registry.example/shop:1"],
  },
  Store: {
    etcd: ["run one member with etcd's own flags and ETCD_ variables", "etcd --data-dir default.etcd"],
    etcdctl: ["run a command of etcdctl 3.7; without endpoints, it uses this cluster", "etcdctl endpoint status -w table"],
    kv: ["read and write keys, with short flags and advice in errors"],
    "kv get": ["read a key or a range of keys", "kv get config/ --prefix"],
    "kv put": ["write a key; without a value, read it from standard input", "kv put hello world"],
    "kv del": ["delete a key or a range of keys", "kv del hello"],
    "kv watch": ["print changes of a key or a range until interrupted", "kv watch config/ --prefix"],
    "kv txn": ["run a transaction; without flags, read it from standard input like etcdctl", "kv txn --if 'version(a)=0' --then 'put a 1'"],
    "kv lease": ["manage leases"],
    "kv lease grant": ["create a lease with a TTL in seconds", "kv lease grant 60"],
    "kv lease revoke": ["revoke a lease and delete its keys", "kv lease revoke 694d77aa9e38260f"],
    "kv lease keep-alive": ["renew a lease until interrupted", "kv lease keep-alive 694d77aa9e38260f"],
    "kv lease ttl": ["show a lease's remaining time", "kv lease ttl 694d77aa9e38260f --keys"],
    "kv lease list": ["list all leases", "kv lease list"],
  },
  Maintenance: {
    snapshot: ["save, check and restore backups"],
    "snapshot save": ["save a backup of the running store", "snapshot save backup.db"],
    "snapshot status": ["check a backup and show its revision and size", "snapshot status backup.db"],
    "snapshot restore": [
      "create a cluster's data directory from a backup, or take a cluster back to one",
      "snapshot restore backup.db --data-dir restored",
    ],
    import: ["create a cluster from a stopped etcd's data directory, without modifying it", "import /var/lib/etcd"],
    verify: ["check stopped members' files and compare running members; read-only, exit code 0 if all data is intact", "verify"],
    resize: ["grow or shrink a running local cluster to 1, 3 or 5 masters; if interrupted, run it again", "resize 5"],
    rejoin: ["re-add a stopped master to the cluster as a new member; its old data is moved aside", "rejoin m2"],
    rotate: ["replace private keys while the cluster runs; if interrupted, run it again"],
    "rotate tokens": ["replace the key that signs ServiceAccount tokens", "rotate tokens"],
    "rotate authority": [
      "replace the CAs; all kubeconfigs and join tokens become invalid",
      "rotate authority",
      "rotate authority --until trust",
    ],
    "finish-upgrade": ["raise the cluster version; earlier releases cannot use the data afterwards", "finish-upgrade --yes"],
  },
  "Multi-machine": {
    init: ["create a cluster with this machine as master and node, run by systemd", "init", "init --address 10.0.0.1"],
    join: [
      "add this machine to a cluster with the command printed by init or token create; without a token, update a master's address",
      "join 10.0.0.1 TOKEN",
      "join 10.0.0.1 --worker --token-file -",
      "join 192.168.1.7",
    ],
    token: ["manage the tokens with which machines join"],
    "token create": ["print the command with which a machine joins", "token create", "token create --worker --ttl 2h"],
    "token ls": ["list the tokens, without their secrets", "token ls"],
    "token rm": ["revoke tokens; machines that have already joined are not affected", "token rm 4f2k9a"],
    remove: ["remove a master, a worker or a hollow node from the cluster, even if it is down", "remove c"],
    recover: ["continue as the only master after a majority is permanently lost", "recover", "recover --from backup.db"],
    uninstall: ["undo init or join: remove the service, pods and data from this machine", "uninstall"],
    serve: ["run this machine's master and node in the foreground, as its systemd service does", "serve"],
    certs: ["create certificates, one folder per machine", "certs --config cluster.yaml --out certs"],
    master: ["run one master in the foreground", "master --name m1 --config cluster.yaml"],
    apiserver: ["run only an API server, on a remote Trimast or etcd", "apiserver --etcd-endpoints http://127.0.0.1:2379"],
  },
};

export const formatExamples = (examples: readonly string[]): string =>
  `\nExamples:\n${examples.map((example) => `  trimast ${example}`).join("\n")}`;

/** Gives each command its description and examples, and the program's commands their headings and order. */
export function addHelp(program: Command): void {
  const entries = new Map(Object.values(HELP).flatMap((group) => Object.entries(group)));
  const describe = (command: Command, path: string): void => {
    const [description = "", ...examples] = entries.get(path) ?? [];
    command.description(description);
    if (examples.length > 0) command.addHelpText("after", formatExamples(examples));
    for (const inner of command.commands) describe(inner, `${path} ${inner.name()}`);
  };
  for (const command of program.commands) {
    describe(command, command.name());
    const group = Object.keys(HELP).find((title) => HELP[title]?.[command.name()] !== undefined);
    command.helpGroup(`${group} commands:`);
  }
  const order = [...entries.keys()];
  (program.commands as Command[]).sort((a, b) => order.indexOf(a.name()) - order.indexOf(b.name()));
  program.description(DESCRIPTION).helpCommand(false).addHelpText("after", formatExamples(FIRST_STEPS));
}
