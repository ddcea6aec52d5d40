import { type Check, type VerifyReport, verifyStore } from "../../operations/verify/index.ts";
import { RemoteEtcd } from "../../store/etcd/rpc/client/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import { KV_TIMEOUT_MS } from "../limits.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { createClientOptionsFactory, explicitEndpoints, type StoreFlags } from "../store-target.ts";
import { bad, ok, type Style, warn } from "../style.ts";

/**
 * Implements `trimast verify`, which checks the files of stopped store members and compares the data of running ones.
 * It reports which data is sound and how to fix the rest, and changes nothing.
 */
export async function verify(flags: StoreFlags & { readonly output?: string }, out: Out): Promise<ExitCode> {
  const endpoints = explicitEndpoints(flags);
  // Endpoints may belong to any cluster, so with them a data directory is checked only if the user names it.
  const checksDataDir = endpoints === undefined || flags.dataDir !== undefined;
  const dataDir = checksDataDir ? dataDirOf(flags.dataDir, process.env) : undefined;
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

/** Formats one block of checks for each member, endpoint or other subject, and then a summary. */
function formatReport(style: Style, report: VerifyReport, dataDir: string | undefined): string {
  const { verdict, checks } = report;
  const subjects = [...new Set(checks.map((check) => check.subject))];
  const partWidth = Math.max(...checks.map((check) => check.part.length));

  const lines: string[] = [];
  for (const subject of subjects) {
    lines.push(subject);
    for (const check of checks.filter((candidate) => candidate.subject === subject)) {
      const detail = check.verdict === "unknown" ? `unknown: ${check.detail}` : check.detail;
      lines.push(FORMATTERS[check.verdict](style, `${check.part.padEnd(partWidth)}  ${detail}`));
      if (check.fix !== undefined) lines.push(`    ${" ".repeat(partWidth)}  fix: ${addDataDirToHint(check.fix, dataDir)}`);
    }
  }

  const summary = [...summarize(report, subjects), "Nothing was changed."].join(" ");
  return [...lines, "", FORMATTERS[verdict](style, summary)].join("\n");
}

/** Returns sentences such as "Not sound: m1, m2." */
function summarize(report: VerifyReport, subjects: readonly string[]): readonly string[] {
  if (report.verdict === "sound") return ["All is sound."];

  const listSubjectsWith = (verdict: Check["verdict"], label: string): readonly string[] => {
    const names = subjects.filter((subject) => report.checks.some((check) => check.subject === subject && check.verdict === verdict));
    return names.length === 0 ? [] : [`${label}: ${names.join(", ")}.`];
  };
  return [...listSubjectsWith("unsound", "Not sound"), ...listSubjectsWith("unknown", "Unknown")];
}
