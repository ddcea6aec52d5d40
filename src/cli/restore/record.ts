import { checkRecordable, recordCluster } from "../../testing/recorder/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded, shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { withStore } from "../store-target.ts";
import { ok } from "../style.ts";

export interface RecordFlags {
  readonly dataDir?: string;
  readonly for?: string;
  readonly withSecrets?: boolean;
}

export async function record(file: string | undefined, flags: RecordFlags, out: Out): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const forMs = parseDurationFlag(flags.for, "--for");
  const path = file ?? recordingName(new Date());
  await checkRecordable(dataDir, path, { needsQuorum: false });
  return withStore({ dataDir }, async ({ api }) => {
    const end = ending(forMs);
    const begun = (): void => {
      out.complain(ok(out.errorStyle, `recording into ${path}${forMs === undefined ? "; Ctrl-C ends it" : ` for ${flags.for}`}`));
    };
    const facts = await recordCluster({
      dataDir,
      etcd: api,
      file: path,
      withSecrets: flags.withSecrets === true,
      ended: end.reached,
      begun,
    }).finally(end.forget);
    out.print(ok(out.style, `${path}: ${Math.ceil(facts.bytes / 1024)} KB, the store's history up to revision ${facts.revision}`));
    out.print(`    next: ${addNpxIfNeeded("trimast replay")} ${shellQuote(path)}`);
    return EXIT.done;
  });
}

/** Records the history that the store has now. */
export async function recordExistingHistory(dataDir: string, file: string): Promise<void> {
  await checkRecordable(dataDir, file, { needsQuorum: true });
  await withStore({ dataDir }, async ({ api }) => {
    await recordCluster({ dataDir, etcd: api, file, withSecrets: false, ended: Promise.resolve(), begun: () => {} });
    return EXIT.done;
  });
}

/** `.gz`: issue trackers take it, and `gunzip` reads it. */
export const recordingName = (now: Date): string =>
  `trimast-${now.toISOString().slice(0, 19).replaceAll(/[-:]/g, "").replace("T", "-")}.recording.gz`;

function ending(forMs: number | undefined): { readonly reached: Promise<void>; forget(): void } {
  let forget: () => void = () => {};
  const reached = new Promise<void>((resolve) => {
    const end = (): void => resolve();
    const timer = forMs === undefined ? undefined : setTimeout(end, forMs);
    for (const signal of ["SIGINT", "SIGTERM"] as const) process.once(signal, end);
    forget = () => {
      clearTimeout(timer);
      for (const signal of ["SIGINT", "SIGTERM"] as const) process.removeListener(signal, end);
    };
  });
  return { reached, forget };
}
