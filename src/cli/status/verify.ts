import { readFlagOrEnv } from "../../cluster/settings/index.js";
import { type Check, type VerifyReport, verifyStore } from "../../operations/verify/index.js";
import { RemoteEtcd } from "../../store/etcd/rpc/client/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { addDataDirToHint } from "../hints.js";
import { createClientOptionsFactory, type KvFlags, resolveStoreEndpoints } from "../kv/kv.js";
import { KV_TIMEOUT_MS } from "../limits.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { bad, ok, type Style, warn } from "../style.js";
import { parseDurationFlag } from "../verbs/faults.js";

/**
 * Implements `trimast verify`, which checks the files of stopped store members and compares the data of running ones.
 * It reports which data is intact ("sound") and how to fix the rest, and changes nothing.
 */
export async function verify(flags: KvFlags, out: Out): Promise<ExitCode> {
  const endpoints = readFlagOrEnv(flags.endpoints, "endpoints", process.env) === undefined ? undefined : resolveStoreEndpoints(flags);
  // Endpoints may belong to any cluster, so the default directory is not assumed to be theirs.
  const dataDir = endpoints !== undefined && flags.dataDir === undefined ? undefined : dataDirOf(flags.dataDir, process.env);
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout") ?? KV_TIMEOUT_MS;
  const optionsFor = createClientOptionsFactory(flags);
  const clients: RemoteEtcd[] = [];
  const connect = (urls: readonly string[]): RemoteEtcd => {
    const client = new RemoteEtcd(optionsFor(urls));
    clients.push(client);
    return client;
  };
  // Validate the connection flags now, so that an invalid flag is a usage error rather than a failed check of a member.
  optionsFor([]);
  const report = await verifyStore({ dataDir, endpoints, timeoutMs, connect }).finally(() => {
    for (const client of clients) client.close();
  });
  if (report.checks.length === 0)
    throw new CliError("TE0201", `no cluster or store member found in ${dataDir}`, {
      fix: "trimast verify --data-dir DIR, or --endpoints URL",
    });
  out.print(flags.output === "json" ? JSON.stringify(report, undefined, 2) : formatReport(out.style, report, dataDir));
  return report.verdict === "sound" ? EXIT.done : EXIT.failed;
}

const FORMATTERS = { sound: ok, unsound: bad, unknown: warn } as const;

/**
 * Formats the checks in one block for each `subject`, which is a member, an endpoint or "cluster". Each line begins with the
 * `part` that was checked, such as "log" or "alarm".
 */
function formatReport(style: Style, { verdict, checks }: VerifyReport, dataDir: string | undefined): string {
  const subjects = [...new Set(checks.map((check) => check.subject))];
  const partWidth = Math.max(...checks.map((check) => check.part.length));
  const formatCheck = ({ part, verdict: checkVerdict, detail, fix }: Check): readonly string[] => [
    FORMATTERS[checkVerdict](style, `${part.padEnd(partWidth)}  ${checkVerdict === "unknown" ? "unknown: " : ""}${detail}`),
    ...(fix === undefined ? [] : [`    ${" ".repeat(partWidth)}  fix: ${addDataDirToHint(fix, dataDir)}`]),
  ];
  const blocks = subjects.flatMap((subject) => [subject, ...checks.filter((check) => check.subject === subject).flatMap(formatCheck)]);
  const summaryFor = (kind: Check["verdict"], label: string): readonly string[] => {
    const names = subjects.filter((subject) => checks.some((check) => check.subject === subject && check.verdict === kind));
    return names.length === 0 ? [] : [`${label}: ${names.join(", ")}.`];
  };
  const summary = verdict === "sound" ? ["All is sound."] : [...summaryFor("unsound", "Not sound"), ...summaryFor("unknown", "Unknown")];
  return [...blocks, "", FORMATTERS[verdict](style, [...summary, "Nothing was changed."].join(" "))].join("\n");
}
