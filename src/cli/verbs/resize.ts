import { isMastersCount } from "../../cluster/settings/index.ts";
import { type ResizeEvent, resizeCluster } from "../../operations/resize/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { quorumLines } from "../printers.ts";
import { dataDirOf } from "../resolve.ts";
import { readStoreCredentials, type StoreFlags } from "../store-target.ts";
import { ok, warn } from "../style.ts";

/** Implements `trimast resize`, which changes the number of masters of a running local cluster. */
export async function resize(masters: string, flags: StoreFlags, out: Out): Promise<ExitCode> {
  const count = Number(masters);
  if (!isMastersCount(count))
    throw new CliError(
      "TE0002",
      `resize ${masters}: a cluster has 1, 3 or 5 masters; an even number tolerates no more failures than one fewer`,
      {
        fix: "trimast resize 3",
      },
    );
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const report = (event: ResizeEvent): void =>
    event.kind === "warning" ? out.complain(warn(out.errorStyle, event.text)) : out.print(ok(out.style, describeStep(event)));
  const view = await resizeCluster({ dataDir, count, tls: flags, user: readStoreCredentials(flags), report });
  for (const line of quorumLines(out.style, view)) out.print(line);
  return EXIT.done;
}

function describeStep(event: Exclude<ResizeEvent, { kind: "warning" }>): string {
  switch (event.kind) {
    case "learnerAdded":
      return `${event.name} added as a learner, at ${event.clientUrl}`;
    case "masterStarted":
      return `${event.name} started`;
    case "memberRemoved":
      return `${event.name} removed`;
    case "dataSetAside":
      return `the data of ${event.name} is kept in ${event.path}`;
  }
}
