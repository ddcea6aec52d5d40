import type { ContainerNode } from "../../cluster/processes/index.js";
import { getNodeView } from "../../cluster/processes/index.js";
import { killNode } from "../../node/lifecycle/index.js";
import { requireClusterFile } from "../../operations/observe/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { addDataDirToHint } from "../hints.js";
import type { Out } from "../out.js";
import { bad, warn } from "../style.js";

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
