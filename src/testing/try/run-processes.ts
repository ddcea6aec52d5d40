import { mkdirSync, mkdtempSync } from "node:fs";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { omitUndefined } from "../../lib/base/index.ts";
import type { Dial } from "../../lib/http/index.ts";
import type { StartedCluster } from "../cluster/inside/index.ts";
import { POLL_MS } from "./limits.ts";
import { NetworkNamespaces, readServerUrl } from "./networks.ts";
import { type Command, GroupProcess, type RunLog } from "./process.ts";
import type { PodEmulator } from "./project/pod-emulator.ts";
import type { SearchConfig } from "./search-config.ts";
import { hasEndpointsFlag, StepShell } from "./shell.ts";
import { shellFor } from "./steps.ts";
import { FIRST_REPLICA_USER, SECOND_REPLICA_USER } from "./users.ts";

// `trimast try` tests a controller by running the user's test steps many times with different faults, each time on a new cluster. The
// user's options are in `config.scenario`. A run has two kinds of child process:
// - Replicas of the controller. Each connects as a separate user, so that faults can target it. With `--for DEPLOYMENT`, a replica runs
//   locally in place of that Deployment's pod, and a `PodEmulator` gives it the pod's variables and volumes.
// - Shell commands, such as the test steps, which connect as the administrator. The steps may share one shell (`StepShell`).
//
// Each child has its own process group (`GroupProcess`), so that its descendants are killed with it.

/** Passed instead of a user name to select the cluster's administrator. */
const ADMINISTRATOR = undefined;

/**
 * Owns the child processes of one run. It gives them credentials for the run's cluster, a temporary directory and, with `--isolate`,
 * network namespaces.
 */
export class RunProcesses {
  /**
   * The controller's ports to which the API server could not connect when it called a webhook during a test step. A port is
   * removed once a connection succeeds.
   */
  readonly closedWebhookPorts = new Set<number>();
  /** The variables that the controller received from the Deployment that `--for` names. */
  containerEnv: NodeJS.ProcessEnv = {};
  /** If true, each replica connects through its own TCP proxies, which can simulate outages. Set it before the controller starts. */
  hasConnectionFaults = false;

  readonly #config: SearchConfig;
  readonly #cluster: StartedCluster["cluster"];
  readonly #log: RunLog;
  readonly #podEmulator: PodEmulator | undefined;
  readonly #networks = new NetworkNamespaces();
  readonly #children: (GroupProcess | StepShell)[] = [];
  readonly #replicas: GroupProcess[] = [];
  readonly #envByUser = new Map<string | undefined, Promise<NodeJS.ProcessEnv>>();
  #shell: StepShell | undefined;
  #directory: string | undefined;

  constructor(config: SearchConfig, cluster: StartedCluster["cluster"], log: RunLog, podEmulator: PodEmulator | undefined) {
    this.#config = config;
    this.#cluster = cluster;
    this.#log = log;
    this.#podEmulator = podEmulator;
  }

  /** Returns whether any process is using the CPU or waiting for it. */
  isAnyRunnable(): boolean {
    return this.#children.some((child) => child.isRunnable);
  }

  /** Opens the ports through which the controller reaches the cluster. They must exist before a connection fault is injected. */
  async openPorts(): Promise<void> {
    await this.#openPortsAndBuildEnv(FIRST_REPLICA_USER);
  }

  /** Starts a replica of the controller, with its own credentials and its own etcd client port. */
  async startReplica(user: string): Promise<GroupProcess> {
    const { command, scenario, keys, hasMounts } = this.#config;
    const env = await this.#openPortsAndBuildEnv(user);
    // If the pod's volumes can be mounted at their real paths, the controller can also use an in-cluster configuration, as in a pod.
    const inClusterConfig = hasMounts ? { ca: keys.ca, server: readServerUrl(env) } : undefined;
    const container = await this.#podEmulator?.ensureContainer(user, this.#ensureRunDirectory(), inClusterConfig);
    this.containerEnv = container?.env ?? {};
    // With --as-pod, the controller also gets the arguments of the container that it stands in for.
    const argv = container?.buildCommand(command, { withContainerArgs: scenario.asPod === true }) ?? command;
    const replica = await this.#spawn(user, argv, { ...env, ...this.containerEnv });
    this.#replicas.push(replica);
    return replica;
  }

  /** Starts a setup command or a test step. A failed one can be started again, because the shell returns to its previous state. */
  async startStep(step: string, name: string): Promise<Command> {
    const { scenario, registerForCleanup } = this.#config;
    const shell = this.#isSetup ? scenario.setupShell : scenario.stepsShell;
    // If the scenario names no shell for the steps to share, each step runs in a separate shell.
    if (shell === undefined) return this.startCommand(step, name);

    const options = { env: await this.#openPortsAndBuildEnv(ADMINISTRATOR), log: this.#log, registerForCleanup };
    if (this.#shell === undefined) {
      const prefix = await this.#namespacePrefix(shell, options.env);
      const file = this.#isSetup ? scenario.setupFile : scenario.stepsFile;
      this.#shell = new StepShell(
        { name: shell, file, directory: this.#ensureRunDirectory() },
        this.#log,
        (command, onOutput) => new GroupProcess(shell, [...prefix, ...command], { ...options, onOutput }),
      );
      this.#children.push(this.#shell);
    }
    this.#log.add(name, `$ ${step}`);
    return this.#shell.start(step, name);
  }

  /** Runs a command as the administrator, in a separate shell. */
  async startCommand(text: string, name: string): Promise<Command> {
    const env = await this.#openPortsAndBuildEnv(ADMINISTRATOR);
    // etcdctl fails if it gets both --endpoints and this variable.
    const etcdctlEnv = hasEndpointsFlag(text) ? {} : { ETCDCTL_ENDPOINTS: env["ETCD_ENDPOINTS"] };
    this.#log.add(name, `$ ${text}`);
    const shell = shellFor(text);
    // On Windows, use cmd.exe. It needs its arguments verbatim, because it does not understand how Node.js escapes quotes.
    const command = shell === undefined ? ["cmd", "/d", "/s", "/c", `"${text}"`] : [shell, "-c", text];
    return this.#spawn(name, command, { ...env, ...etcdctlEnv }, { isVerbatim: shell === undefined });
  }

  /**
   * Connects the API server to the controller's webhook. A test step begins once the controller seems idle, which may be before it has
   * opened its webhook port. So that the step does not fail, a refused connection is retried until the webhook's timeout.
   */
  readonly dialWebhook: Dial = async (target, signal) => {
    for (; ; await sleep(POLL_MS, undefined, { signal })) {
      try {
        const socket = await this.#networks.dial(target, signal);
        this.closedWebhookPorts.delete(target.port);
        return socket;
      } catch (error) {
        const mayStillOpenPort = this.#shell?.isInStep && this.#replicas.some((replica) => !replica.hasEnded);
        if (mayStillOpenPort) this.closedWebhookPorts.add(target.port);
        if (!mayStillOpenPort || (error as NodeJS.ErrnoException).code !== "ECONNREFUSED") throw error;
      }
    }
  };

  async killAll(): Promise<void> {
    await Promise.all(this.#children.map((child) => child.kill()));
  }

  async close(): Promise<void> {
    await this.killAll();
    await this.#networks.close();
  }

  async removeDirectory(): Promise<void> {
    // Ignore errors here. A separate process deletes the parent directory later, and reports any files that remain.
    if (this.#directory !== undefined) await rm(this.#directory, { recursive: true, force: true }).catch(() => {});
  }

  /** The user's setup commands have a run of their own. It comes first, and produces the snapshot from which all other runs start. */
  get #isSetup(): boolean {
    return this.#config.setupSnapshot === undefined;
  }

  /** Returns the environment with which a process connects as `user`. The first call for a user opens that user's ports. */
  async #openPortsAndBuildEnv(user: string | typeof ADMINISTRATOR): Promise<NodeJS.ProcessEnv> {
    const clientOptions =
      user === ADMINISTRATOR ? {} : omitUndefined({ user, outages: this.hasConnectionFaults, endpoints: this.#config.scenario.endpoints });
    const env = this.#envByUser.get(user) ?? this.#cluster.env(clientOptions);
    this.#envByUser.set(user, env);
    // Keep kubectl's cache out of the cluster's directory. That directory is removed synchronously, and deleting so many files
    // would stall the parallel runs.
    const directory = this.#ensureRunDirectory();
    return { ...(await env), KUBECACHEDIR: join(directory, "kubectl"), TRIMAST_TRY_DIR: join(directory, "files") };
  }

  #ensureRunDirectory(): string {
    this.#directory ??= mkdtempSync(join(this.#config.tempDir, "run-"));
    mkdirSync(join(this.#directory, "files"), { recursive: true });
    return this.#directory;
  }

  /**
   * Returns the command prefix that runs a process in a network namespace, for --isolate. The setup is never isolated, because it
   * may have to download a Helm chart.
   */
  async #namespacePrefix(name: string, env: NodeJS.ProcessEnv): Promise<readonly string[]> {
    if (!this.#config.scenario.isolates || this.#isSetup) return [];
    // The second replica listens on the same ports as the first, so it needs its own namespace. All other processes share one.
    return this.#networks.enter(name === SECOND_REPLICA_USER ? "second" : "first", env);
  }

  async #spawn(name: string, command: readonly string[], env: NodeJS.ProcessEnv, { isVerbatim = false } = {}): Promise<GroupProcess> {
    const options = { env, log: this.#log, registerForCleanup: this.#config.registerForCleanup, isVerbatim };
    const started = new GroupProcess(name, [...(await this.#namespacePrefix(name, env)), ...command], options);
    this.#children.push(started);
    return started;
  }
}
