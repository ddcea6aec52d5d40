import { relative } from "node:path";
import { HIDDEN } from "../../kube/secrets/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { findUnsupportedInterpreter, isIgnoreRule, parseSteps, shellFor } from "../../testing/try/index.ts";
import type { Scenario } from "../../testing/try/types.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError } from "../errors.ts";
import { TRY_DEFAULTS, TRY_NODES_MAX } from "../limits.ts";
import { parseFlagFile, parseIntegerFlag } from "./flag-values.ts";

// `trimast try` tests a controller by injecting faults. This file parses the flags that describe the user's test, the `Scenario`.

export interface ScenarioFlags {
  readonly steps?: string;
  readonly setup?: string;
  readonly beforeEach?: string;
  readonly check?: string;
  readonly invariant?: readonly string[];
  readonly nodes?: string;
  readonly kubernetes?: string;
  readonly from?: string;
  /** The number of URLs in the controller's ETCD_ENDPOINTS environment variable: 1 or 3. */
  readonly endpoints?: string;
  /** If false, the scheduler and Kubernetes' built-in controllers do not run alongside the controller under test. */
  readonly controllers?: boolean;
  /** Restarts the controller under test whenever it exits. */
  readonly restart?: boolean;
  /** How long nothing must change before the controller counts as idle. */
  readonly quiet?: string;
  /** The recovery timeout: how long the controller may take to bring the cluster to the expected state. */
  readonly patience?: string;
  readonly stepLimit?: string;
  /** The Deployment whose service account, environment and volumes the controller gets. */
  readonly for?: string;
  /** The service account that the controller runs as. */
  readonly as?: string;
  readonly asPod?: boolean;
  /** Gives each run its own network namespace. */
  readonly isolate?: boolean;
  readonly ignore?: readonly string[];
}

/** Each setting comes from its flag, or else from the scenario that is `saved` in a `--plan` file, or else from the default. */
export async function buildScenario(flags: ScenarioFlags, saved: Scenario | undefined, warnings: string[]): Promise<Scenario> {
  const setup = await readScript(flags.setup, "--setup", warnings);
  const script = await readScript(flags.steps, "--steps", warnings);
  const controllers = flags.controllers === false ? false : (saved?.controllers ?? true);
  const scenario = {
    setup: setup?.steps ?? saved?.setup ?? [],
    steps: script?.steps ?? saved?.steps ?? [],
    invariants: flags.invariant ?? saved?.invariants ?? [],
    nodes: parseIntegerFlag(flags.nodes, "--nodes", [0, TRY_NODES_MAX]) ?? saved?.nodes ?? TRY_DEFAULTS.nodes,
    controllers,
    restarts: flags.restart ?? saved?.restarts ?? false,
    quietMs: parseDurationFlag(flags.quiet, "--quiet") ?? saved?.quietMs ?? TRY_DEFAULTS.quietMs,
    patienceMs: parseDurationFlag(flags.patience, "--patience") ?? saved?.patienceMs ?? TRY_DEFAULTS.patienceMs,
    ...omitUndefined({
      stepLimitMs: parseDurationFlag(flags.stepLimit, "--step-limit") ?? saved?.stepLimitMs,
      endpoints: parseIntegerFlag(flags.endpoints, "--endpoints", [1, 3]) ?? saved?.endpoints,
      kubernetes: flags.kubernetes ?? saved?.kubernetes,
      from: flags.from === undefined ? saved?.from : relative(".", flags.from),
      setupShell: setup?.shell ?? saved?.setupShell,
      stepsShell: script?.shell ?? saved?.stepsShell,
      setupFile: setup?.file ?? saved?.setupFile,
      stepsFile: script?.file ?? saved?.stepsFile,
      beforeEach: flags.beforeEach ?? requireWhole(saved?.beforeEach, "--before-each"),
      check: flags.check ?? requireWhole(saved?.check, "--check"),
      ignore: flags.ignore === undefined ? saved?.ignore : [...new Set([...(saved?.ignore ?? []), ...flags.ignore])],
      isolates: flags.isolate ?? saved?.isolates,
      asPod: flags.asPod ?? saved?.asPod,
      deployment: parseDeployment(flags.for) ?? saved?.deployment,
      account: parseServiceAccount(flags.as) ?? saved?.account,
    }),
  };
  validateScenario(scenario, flags);
  return scenario;
}

function requireWhole(savedCommand: string | undefined, flag: string): string | undefined {
  if (!savedCommand?.includes(HIDDEN)) return savedCommand;
  throw new CliError("TE0002", `the plan's ${flag} command was saved without its secret: ${savedCommand}`, {
    fix: `pass ${flag} again. A plan keeps a command that reads its secret from a variable, such as ${flag} 'tool --password "$PASSWORD"'`,
  });
}

function validateScenario(scenario: Scenario, flags: ScenarioFlags): void {
  if (scenario.endpoints === 2) throw new CliError("TE0002", "--endpoints must be 1 or 3", { fix: "--endpoints 3" });
  if (scenario.stepLimitMs === 0) throw new CliError("TE0002", "--step-limit must be more than 0", { fix: "--step-limit 1m" });
  if (scenario.quietMs === 0 || scenario.patienceMs < 2 * scenario.quietMs)
    throw new CliError("TE0002", "--quiet must be more than 0, and --patience at least twice as long", {
      fix: "--quiet 1s --patience 20s",
    });
  if (flags.steps !== undefined && scenario.steps.length === 0) throw new CliError("TE0002", `--steps ${flags.steps} contains no commands`);
  const invalid = flags.ignore?.find((rule) => !isIgnoreRule(rule));
  if (invalid !== undefined)
    throw new CliError("TE0002", `--ignore ${invalid} is not RESOURCE:PATH`, {
      fix: "use a rule such as --ignore databases:status.attempts, which also ignores nested fields. * is only valid as the whole path",
    });
  if (scenario.asPod && scenario.deployment === undefined)
    throw new CliError("TE0001", "--as-pod requires --for, because it uses that Deployment's arguments", {
      fix: "add --for deployment/NAME",
    });
  if (scenario.isolates && process.platform !== "linux")
    throw new CliError("TE0002", "--isolate needs Linux", { fix: `omit --isolate, or remove "isolates" from the --plan file` });
}

async function readScript(file: string | undefined, flag: string, warnings: string[]) {
  return parseFlagFile(file, flag, async (text) => {
    const shell = shellFor(text);
    const unsupportedInterpreter = findUnsupportedInterpreter(text);
    if (shell !== undefined && unsupportedInterpreter !== undefined)
      warnings.push(`${flag} ${file} names ${unsupportedInterpreter} in its shebang line, but is run by ${shell}`);
    // `file` is passed to the shell as `$0`. On Windows, `shell` is undefined and `file` is not needed.
    return { shell, steps: await parseSteps(text, shell), file: shell === undefined ? undefined : relative(".", file ?? "") };
  });
}

function parseDeployment(text: string | undefined): string | undefined {
  if (text === undefined) return undefined;
  const [kind = "", ...name] = text.split("/");
  if (["deployment", "deployments", "deploy", "deployment.apps"].includes(kind) && name.length > 0) return name.join("/");
  throw new CliError("TE0002", `--for ${text} is not deployment/NAME or deployment/NAMESPACE/NAME`, {
    fix: "for another kind of workload, specify its service account with --as",
  });
}

/** Converts a user name such as system:serviceaccount:NAMESPACE:NAME to NAMESPACE/NAME. */
function parseServiceAccount(text: string | undefined): string | undefined {
  return text?.replace(/^system:serviceaccount:/, "").replace(":", "/");
}
