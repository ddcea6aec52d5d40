import type { NodeNetwork } from "../../../networking/network/index.ts";
import { MASQUERADE } from "../../../networking/proxy/index.ts";

const OPEN = "-P FORWARD ACCEPT";
/** Clients elsewhere may ask this node for a service whose pods are on another one: such packets only pass through, and have the mark of services. */
const LET_THROUGH = [
  ["-m", "mark", "--mark", `${MASQUERADE}/${MASQUERADE}`],
  ["-m", "conntrack", "--ctstate", "RELATED,ESTABLISHED"],
];

/** Removes the rules with this comment, for a node whose process has ended. */
export async function removeForwardRules(network: NodeNetwork, comment: string): Promise<void> {
  for (const program of ["iptables", "ip6tables"]) {
    const { stdout } = await network.try([program, "--wait", "-S", "FORWARD"]).catch(() => ({ stdout: "" }));
    const rules = stdout.split("\n").map((line) => line.replaceAll('"', "").split(" "));
    for (const [, ...rule] of rules.filter((words) => words.includes(comment))) await network.try([program, "--wait", "-D", ...rule]);
  }
}

/** Removes what it added. */
export type Undo = () => Promise<void>;

/**
 * `range`: of the pods.
 *
 * Docker and firewalls drop all that a machine would pass on, and no table of ours can overrule them. So pods are let through in their own chain,
 * with the tool that wrote it. Machines without such rules are left as they are.
 */
export async function letPodsThrough(
  network: NodeNetwork,
  { comment, range }: { readonly comment: string; readonly range: string },
): Promise<Undo | undefined> {
  const program = range.includes(":") ? "ip6tables" : "iptables";
  const listed = await network.try([program, "--wait", "-S", "FORWARD"]).catch(() => undefined);
  if (listed === undefined || listed.exitCode !== 0 || listed.stdout.trim() === OPEN) return undefined;
  const rules = [["-s", range], ["-d", range], ...LET_THROUGH].map((match) => [
    "FORWARD",
    ...match,
    "-m",
    "comment",
    "--comment",
    comment,
    "-j",
    "ACCEPT",
  ]);
  const remove = async (): Promise<void> => {
    for (const rule of rules) await network.try([program, "--wait", "-D", ...rule]);
  };
  const present = listed.stdout.split("\n").filter((line) => line.replaceAll('"', "").split(" ").includes(comment));
  if (present.length === rules.length) return remove;
  // Those of an earlier process.
  await remove();
  for (const rule of rules) await network.run([program, "--wait", "-I", ...rule]);
  return remove;
}
