import { detectClusterKind } from "../../cluster/directory/index.ts";
import { advise, isLoopback, parseDuration } from "../../cluster/settings/index.ts";
import { hostOf } from "../../master/machine/index.ts";
import { createNodeToken, createToken, deleteTokens, listTokens } from "../../operations/tokens/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addDataDirToHint } from "../hints.ts";
import type { Out } from "../out.ts";
import { formatAge } from "../printers.ts";
import { dataDirOf } from "../resolve.ts";
import { ok, table } from "../style.ts";

// Implements `trimast token create`, `ls` and `rm`, and `trimast node token`. They manage the bootstrap tokens with
// which machines join the cluster.

export interface TokenFlags {
  readonly dataDir?: string;
  readonly worker?: boolean;
  readonly ttl?: string;
  readonly output?: "text" | "json";
}

/** Only the command goes to standard output, so that a script can run it on the other machine. */
export async function tokenCreate(flags: TokenFlags, out: Out): Promise<ExitCode> {
  const options = { ttlMs: parseTtl(flags), dataDir: dataDirOf(flags.dataDir, process.env) };
  const { joinCommand, server } = await createToken(options, flags.worker ? "worker" : "master");
  out.print(flags.output === "json" ? JSON.stringify(joinCommand) : joinCommand.command);
  warnIfLoopback(options.dataDir, server, out);
  return EXIT.done;
}

/** Prints a worker's token as a kubelet's bootstrap kubeconfig, or as a command. */
export async function nodeToken(flags: TokenFlags & { readonly command?: boolean }, out: Out): Promise<ExitCode> {
  const options = { ttlMs: parseTtl(flags), dataDir: dataDirOf(flags.dataDir, process.env) };
  const { server, token, kubeconfig, seccompDefault } = await createNodeToken(options);
  const seccomp = seccompDefault ? " --seccomp-default" : "";
  out.print(flags.command ? `trimast node --server ${server} --token ${token} --runtime containers${seccomp}` : kubeconfig.trimEnd());
  warnIfLoopback(options.dataDir, server, out);
  return EXIT.done;
}

function parseTtl({ ttl }: TokenFlags): number | undefined {
  if (ttl === undefined) return undefined;
  const ms = parseDuration(ttl);
  if (ms !== undefined && ms > 0) return ms;
  throw new CliError("TE0002", `--ttl ${ttl}: must be a duration such as 30m or 24h`, { fix: "repeat the command with --ttl 30m" });
}

function warnIfLoopback(dataDir: string, server: string, out: Out): void {
  if (!isLoopback(hostOf(server))) return;
  // The suggested fix depends on the command with which the cluster was started.
  const fix = advise("loopbackOnly", detectClusterKind(dataDir));
  out.complain(addDataDirToHint(`other machines cannot reach this address: ${fix}`, dataDir));
}

export async function tokenList(flags: TokenFlags, out: Out): Promise<ExitCode> {
  const tokens = await listTokens(dataDirOf(flags.dataDir, process.env));
  const rows = tokens.map(({ id, role, expires, usedBy }) => [id, role, expiryText(expires), usedBy ?? "-"]);
  if (flags.output === "json") out.print(JSON.stringify(tokens, undefined, 2));
  else out.print(rows.length === 0 ? ok(out.style, "no tokens") : table([["ID", "FOR", "EXPIRES", "USED BY"], ...rows]));
  return EXIT.done;
}

function expiryText(expires: string | null): string {
  if (expires === null) return "never";
  const leftMs = Date.parse(expires) - Date.now();
  return leftMs > 0 ? `in ${formatAge(leftMs)}` : "expired";
}

/** Each argument is a token's id, or the whole token. */
export async function tokenRemove(tokens: readonly string[], flags: TokenFlags, out: Out): Promise<ExitCode> {
  const ids = tokens.map((token) => token.split(".")[0] ?? "");
  await deleteTokens(dataDirOf(flags.dataDir, process.env), ids, ({ id }) => out.print(ok(out.style, `token ${id} revoked`)));
  return EXIT.done;
}
