import { restoreRecording } from "../../operations/restore/index.ts";
import type { ExitCode } from "../errors.ts";
import { wholeNumber } from "../kv/values.ts";
import type { Out } from "../out.ts";
import { ok, warn } from "../style.ts";
import { up } from "../up/up.ts";
import { formatCommandLine } from "./restore.ts";

export interface ReplayFlags {
  readonly toRevision?: string;
  readonly dataDir?: string;
  readonly detach?: boolean;
}

/** The default differs from `.trimast`, which may hold the user's own cluster. */
const DATA_DIR = ".trimast-replay";

export async function replay(file: string, flags: ReplayFlags, out: Out): Promise<ExitCode> {
  const dataDir = flags.dataDir ?? DATA_DIR;
  const toRevision = flags.toRevision === undefined ? undefined : wholeNumber(flags.toRevision, "--to-revision");
  const facts = await restoreRecording({ file, dataDir, toRevision, command: formatCommandLine() });
  out.print(ok(out.style, `${file}: as it was at revision ${facts.revision}; it knows ${facts.from} to ${facts.to}`));
  if (facts.ending !== "whole") out.complain(warn(out.errorStyle, `${file} is ${facts.ending}: what comes behind that is not known`));
  if (facts.encrypted > 0) out.complain(warn(out.errorStyle, `${facts.encrypted} objects are left out: their values are encrypted`));
  return up({ dataDir, ...(flags.detach === undefined ? {} : { detach: flags.detach }) }, out);
}
