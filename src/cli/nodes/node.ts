import {
  formatNodeRange,
  listLiveMasters,
  listLiveProcesses,
  logPath,
  type NodeGroup,
  readStages,
  type StagesFile,
} from "../../cluster/directory/index.ts";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.ts";
import { addNodeGroup, endProcesses, forgetNodeGroups, nodesPlan, startComponent } from "../../cluster/processes/index.ts";
import { fixFor, InvalidValue, parsePairs } from "../../cluster/settings/index.ts";
import { findNodeSettingsProblem, type NodeSettings } from "../../kube/meta/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { requireClusterFile } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint, shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { ok } from "../style.ts";

export interface NodeFlags {
  readonly hollow: string;
  readonly stages?: readonly string[];
  readonly heartbeatFactor?: string;
  readonly dataDir?: string;
  readonly kubeconfig?: string;
  readonly first?: string;
  readonly cpu?: string;
  readonly memory?: string;
  readonly pods?: string;
  readonly resources?: readonly string[];
  readonly labels?: readonly string[];
  readonly taints?: readonly string[];
  readonly zone?: string;
}

/** More hollow nodes, in a process of their own that goes on until `down`. */
export async function addNodes(flags: NodeFlags, out: Out): Promise<ExitCode> {
  const count = Number(flags.hollow);
  if (!/^\d+$/.test(flags.hollow) || count < 1 || count > CLUSTER_LIMITS.HOLLOW_NODES_MAX)
    throw new CliError("TE0002", `--hollow ${flags.hollow}: a number from 1 to ${CLUSTER_LIMITS.HOLLOW_NODES_MAX}`, {
      fix: "trimast node add --hollow 3",
    });
  const settings = { count, stages: (flags.stages ?? []).map(stagesIn), ...parseHeartbeatFactor(flags), ...parseNodeSettings(flags) };
  if (flags.kubeconfig !== undefined) return carryNodes({ kubeconfig: flags.kubeconfig, first: firstOf(flags), ...settings }, out);
  if (flags.first !== undefined)
    throw new CliError("TE0002", "--first is for nodes of a cluster elsewhere: here they are numbered by themselves", {
      fix: "leave it out, or add --kubeconfig FILE",
    });
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const file = requireClusterFile(dataDir);
  if (file.spec.front === undefined || listLiveMasters(file).length === 0)
    throw new CliError("TE0001", `no API is served in ${dataDir}: nodes have nobody to register with`, { fix: fixFor("noApi") });
  const began = performance.now();
  const group = addNodeGroup(dataDir, settings);
  const plan = nodesPlan(group);
  const findProcess = () => listLiveProcesses(requireClusterFile(dataDir)).filter(({ name }) => name === plan.name);
  try {
    await startComponent(dataDir, plan);
  } catch (error) {
    forgetNodeGroups(dataDir, group);
    await endProcesses(findProcess());
    throw new CliError("TE0104", (error as Error).message, { fix: `see ${shellQuote(logPath(dataDir, `nodes-${group.first}`))}` });
  }
  out.print(
    ok(
      out.style,
      `${formatNodeRange(group)} joined (pid ${findProcess()[0]?.pid ?? "unknown"})   ${Math.round(performance.now() - began)} ms`,
    ),
  );
  out.print(addDataDirToHint("    next: trimast kubectl get nodes", dataDir));
  return EXIT.done;
}

interface JoinContext extends Omit<NodeGroup, "first"> {
  readonly kubeconfig: string;
  readonly first: number | undefined;
}

/** Hollow nodes of a cluster on other machines, in the foreground: this machine has no record of that cluster, so no command could end them later. */
async function carryNodes({ first, ...joining }: JoinContext, out: Out): Promise<ExitCode> {
  const { findPlace, runNodes } = await import("../../node/process/index.ts");
  try {
    const place = await findPlace(joining.kubeconfig);
    const group = { ...joining, first: first ?? place.first };
    await runNodes({ ...group, attached: false, ...(place.address === undefined ? {} : { address: place.address }) });
    out.print(ok(out.style, `${formatNodeRange(group)} joined   ctrl-c ends them`));
  } catch (error) {
    throw new CliError("TE0104", `hollow nodes: ${(error as Error).message}`, {
      fix: `kubectl --kubeconfig ${shellQuote(joining.kubeconfig)} get nodes`,
    });
  }
  return new Promise(() => {});
}

function firstOf({ first }: NodeFlags): number | undefined {
  if (first === undefined) return undefined;
  if (/^[1-9]\d{0,8}$/.test(first)) return Number(first);
  throw new CliError("TE0002", `--first ${first}: the number of a node, from 1`, { fix: "leave it out: the first that is free" });
}

function parseHeartbeatFactor({ hollow, heartbeatFactor: text }: NodeFlags): Pick<NodeGroup, "heartbeatFactor"> {
  if (text === undefined) return {};
  const factor = Number(text);
  if (/^\d+$/.test(text) && factor >= 1 && factor <= CLUSTER_LIMITS.HEARTBEAT_FACTOR_MAX) return { heartbeatFactor: factor };
  throw new CliError("TE0002", `--heartbeat-factor ${text}: expected a whole number from 1 to ${CLUSTER_LIMITS.HEARTBEAT_FACTOR_MAX}`, {
    fix: `trimast node add --hollow ${hollow} --heartbeat-factor 5`,
  });
}

function parseNodeSettings({ cpu, memory, pods, zone, resources, labels, taints }: NodeFlags): NodeSettings {
  const refuse = (setting: string, why: string): CliError =>
    new CliError("TE0002", `--${setting}: ${why}`, {
      fix: "trimast node add --hollow 2 --cpu 8 --memory 32Gi --resources nvidia.com/gpu=4 --labels pool=gpu --taints gpu:NoSchedule",
    });
  const split = (lists: readonly string[]): readonly string[] => lists.flatMap((list) => list.split(","));
  const toMapping = (setting: string, lists: readonly string[] | undefined) => {
    const mapping = lists && parsePairs(split(lists));
    if (mapping instanceof InvalidValue) throw refuse(setting, mapping.why);
    return mapping;
  };
  const mappings = { resources: toMapping("resources", resources), labels: toMapping("labels", labels) };
  const settings = omitUndefined({ cpu, memory, pods, zone, ...mappings, taints: taints && split(taints) });
  const problem = findNodeSettingsProblem(settings);
  if (problem !== undefined) throw refuse(problem.setting, problem.why);
  return settings;
}

function stagesIn(file: string): StagesFile {
  try {
    return readStages(file);
  } catch (error) {
    throw new CliError("TE0002", `--stages ${file}: ${(error as Error).message}`, { fix: "name a file of stages that exists" });
  }
}
