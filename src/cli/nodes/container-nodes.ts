import type { ContainerNode } from "../../cluster/processes/index.ts";
import { getNodeView } from "../../cluster/processes/index.ts";
import { killNode } from "../../node/lifecycle/index.ts";
import { requireClusterFile } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { bad, warn } from "../style.ts";

export async function killOne(dataDir: string, node: ContainerNode, flags: { readonly output?: string }, out: Out): Promise<ExitCode> {
  const { name } = node;
  const file = requireClusterFile(dataDir);
  const { pid } = getNodeView(file, node);
  const result = await killNode(dataDir, file, node);
  if (result === "down") throw new CliError("TE0203", `${name} is down already`, { fix: `trimast start ${name}` });
  const what = pid === undefined ? `${name} killed (its process was dead already)` : `${name} killed (pid ${pid}, SIGKILL)`;
  if (flags.output === "json") out.print(JSON.stringify({ name, pid: pid ?? null }));
  else if (result === "restarts") out.print(bad(out.style, `${what}; it is started again by itself, and its pods go on`));
  else {
    out.print(bad(out.style, `${what}, and its pods with it`));
    out.print(warn(out.style, `it becomes NotReady within a minute   ${addDataDirToHint(`heal: trimast start ${name}`, dataDir)}`));
  }
  return EXIT.done;
}
