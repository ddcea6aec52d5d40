import { once } from "node:events";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { withHost } from "../../cluster/settings/index.ts";
import { formatService } from "../../faults/findings/index.ts";
import { CHECK_INSTANCE } from "../../faults/table/index.ts";
import { assertDefined } from "../../lib/base/index.ts";
import {
  Application,
  type ChaosReport,
  type ConnectedInstances,
  type Instances,
  journalsPath,
  prepareJournals,
  type RunningCluster,
  reserveInstances,
  runChaos,
} from "../../testing/chaos/index.ts";
import { exitCodeOfSignal, type RunningCommand, startCommand } from "../../testing/keeper/index.ts";
import { EXIT } from "../errors.ts";
import type { Out } from "../out.ts";
import { ok, warn } from "../style.ts";
import { withRedactedReport } from "../try/redact.ts";
import type { ApplicationSettings, ChaosFlags } from "./flags.ts";
import type { PlannedProcess } from "./services.ts";

// Runs the user's application on one cluster, under some of the faults of `trimast run --chaos`.

const STOP_SIGNALS = ["SIGINT", "SIGTERM", "SIGHUP"] as const;
/**
 * After the user's command has exited, a final check looks for lost writes. The user can skip that check with Ctrl-C, but only once
 * this much time has passed since the exit. npx delivers each signal twice, so without the delay, the Ctrl-C that stopped the command
 * would skip the check as well.
 */
const DUPLICATE_SIGNAL_WINDOW_MS = 5_000;

type CommandEnd = Awaited<RunningCommand["ended"]>;
type CommandOptions = Parameters<typeof startCommand>[0];

export interface JobOptions {
  /** This is undefined if the run has only one job. */
  readonly number: number | undefined;
  readonly seed: number;
  readonly flags: ChaosFlags;
  readonly faultNames: readonly string[];
  readonly victims: ReadonlyMap<string, string>;
  readonly maxWaitMs: number | undefined;
  readonly settings: ApplicationSettings | undefined;
  readonly processes: readonly PlannedProcess[];
  readonly out: Out;
}

export interface JobResult {
  readonly report: ChaosReport;
  readonly ended: CommandEnd;
}

/** If the run itself ended the application, the command has not failed. */
function toCommandEnd(end: Awaited<Application["ended"]>): CommandEnd {
  if (end.kind === "interrupted") return { code: exitCodeOfSignal(end.signal), wasInterrupted: true };
  return { code: end.kind === "exited" ? end.code : EXIT.done, wasInterrupted: false };
}

export class ChaosJob {
  readonly #options: JobOptions;
  #instances: Instances | undefined;

  constructor(options: JobOptions) {
    this.#options = options;
  }

  /** Returns environment variables that make each master log its requests to a journal file, on which the report is based. */
  async prepareMasters(tempDir: string): Promise<NodeJS.ProcessEnv> {
    const { processes, settings } = this.#options;
    this.#instances = await reserveInstances(
      processes.map(({ instance }) => instance),
      settings !== undefined,
    );
    return { ...prepareJournals(tempDir), ...this.#instances.mastersEnv };
  }

  async run(cluster: RunningCluster, commandOptions: CommandOptions): Promise<JobResult> {
    const instances = await assertDefined(this.#instances, "prepared masters").connect(cluster);
    try {
      this.#printOpenAddresses(cluster, instances);
      // A JSON report must be alone on standard output.
      const stdout = (this.#options.flags.output === "json" ? process.stderr : process.stdout).fd;
      return await this.#play(cluster, instances, { ...commandOptions, env: instances.envs[0] ?? cluster.env, stdout });
    } finally {
      await instances.relay.stop();
    }
  }

  async #play({ dataDir, tempDir }: RunningCluster, instances: ConnectedInstances, command: Required<CommandOptions>): Promise<JobResult> {
    const { number, seed, flags, faultNames, victims, maxWaitMs, processes, out } = this.#options;
    const application = this.#createApplication(instances, command);
    let onStarted = (_: Promise<CommandEnd>): void => {};
    const ended = new Promise<CommandEnd>((resolve) => {
      onStarted = resolve;
    });
    const start = async (): Promise<void> => {
      await application?.start();
      onStarted(application?.ended.then(toCommandEnd) ?? (await startCommand(command)).ended);
    };
    const finished = new AbortController();
    const stopped = ended.then(() => application?.summarize());
    const prefix = number === undefined ? "chaos" : `chaos, job ${number}`;
    const cure = "; for containers on a bridge, add --open-store with the bridge's address";
    const play = (): Promise<ChaosReport> =>
      runChaos({
        ...{ dataDir, journalDir: journalsPath(tempDir), seed, faultNames, victims, maxWaitMs, application },
        relay: instances.relay,
        followsLeader: flags.report !== undefined,
        instances: processes.map(({ instance }) => instance),
        announcePlan: (text) => out.complain(`    ${prefix}: ${text}`),
        // Long faults stall the command for minutes, so the user needs to see why.
        announce: flags.faults || application || process.stderr.isTTY ? (text) => out.complain(`    ${prefix}: ${text}`) : undefined,
        onRefusal: (reason) => out.complain(warn(out.errorStyle, `the store refused a connection, because ${reason}${cure}`)),
        startCommand: start,
        commandExited: ended.then(async ({ code }) => ({ isCutShort: code !== 0 || (await application?.ended)?.kind === "failed" })),
        interrupted: stopped.then(() => this.#waitForUserInterrupt(finished.signal)).catch(() => {}),
      }).finally(() => finished.abort());
    // Only the report of an application has output of the user's commands.
    return { report: await (application === undefined ? play() : withRedactedReport(dataDir, play)), ended: await ended };
  }

  #createApplication({ envs, hookEnv: baseEnv }: ConnectedInstances, options: Required<CommandOptions>): Application | undefined {
    const { settings, number = 1 } = this.#options;
    if (settings === undefined) return undefined;
    const hookEnv = { ...baseEnv, TRIMAST_JOB: `${number}` };
    const processes = this.#options.processes.map((planned, i) => ({
      ...planned,
      env: { ...envs[i], TRIMAST_JOB: `${number}`, TRIMAST_REPLICA: `${planned.replica}`, TRIMAST_SERVICE: planned.service },
    }));
    // A process is recognized by KUBECACHEDIR when it is stopped, and the hooks run beside the load.
    const loadEnv = { ...hookEnv, KUBECACHEDIR: join(baseEnv["KUBECACHEDIR"] ?? "", "..", "load-cache") };
    const hasServices = processes.some(({ service }) => service !== undefined);
    const load = hasServices
      ? { instance: CHECK_INSTANCE, service: undefined, replica: 1, command: options.command, env: loadEnv }
      : undefined;
    const application = new Application({ ...options, ...settings, processes, load, hookEnv });
    for (const signal of STOP_SIGNALS) options.signals.on(signal, () => application.end({ kind: "interrupted", signal }));
    return application;
  }

  #printOpenAddresses({ spec: { storeBindHost } }: RunningCluster, { envs }: ConnectedInstances): void {
    const { processes, out } = this.#options;
    if (storeBindHost === undefined) return;
    for (const [i, { instance }] of processes.entries()) {
      const urls = (envs[i]?.["ETCD_ENDPOINTS"] ?? "").split(",").map((url) => withHost(url, storeBindHost));
      out.complain(ok(out.errorStyle, `${formatService(instance)} reaches the store at ${urls.join()}`));
    }
  }

  /** The final check waits for the masters to recover, which can take minutes. This resolves when the user interrupts that wait. */
  async #waitForUserInterrupt(signal: AbortSignal): Promise<void> {
    const { out } = this.#options;
    await sleep(DUPLICATE_SIGNAL_WINDOW_MS, undefined, { signal });
    out.complain(warn(out.errorStyle, "waiting for the masters to recover, in order to check the last writes; Ctrl-C skips that"));
    await Promise.race(STOP_SIGNALS.map((name) => once(process, name, { signal })));
  }
}
