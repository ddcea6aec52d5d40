import { readFileSync } from "node:fs";
import { formatJson, type Json, type JsonObject, parseJson } from "./json.ts";
import { BODY_SHOWN_MAX, CORPUS_BATCH } from "./limits.ts";
import { maskJson } from "./mask-json.ts";
import type { Comparison, Playback } from "./playback.ts";
import { answerLines } from "./scenario.ts";
import type { Request, Server } from "./server.ts";

/** One line of a .jsonl file. */
interface Exchange {
  readonly id: string;
  readonly method: string;
  readonly path: string;
  /** A string is sent as it is. */
  readonly body?: Json;
  /** The Content-Type, if it is not JSON. */
  readonly type?: string;
  /** The status code; 0 if the request failed. Absent until it is recorded, like `answer`. */
  readonly code?: number;
  readonly answer?: Json;
}

/** Plays a .jsonl file, in batches. */
export async function playCorpus(file: string, server: Server): Promise<Playback> {
  const lines = readFileSync(file, "utf8").split("\n");
  const exchanges = lines.filter((line) => line !== "").map((line) => JSON.parse(line) as Exchange);
  await createNamespaces(server, exchanges);
  const pairs: (readonly [Exchange, Exchange])[] = [];
  for (let at = 0; at < exchanges.length; at += CORPUS_BATCH) {
    const batch = exchanges.slice(at, at + CORPUS_BATCH);
    pairs.push(...(await Promise.all(batch.map(async (recorded) => [recorded, await replay(server, recorded)] as const))));
  }
  return {
    comparisons: pairs.map(([recorded, actual]) => compare(recorded, actual)),
    recording: pairs.map(([, actual]) => `${JSON.stringify(actual)}\n`).join(""),
  };
}

/** No controller runs, so the default service account is created here too. Both may exist already. */
async function createNamespaces(server: Server, exchanges: readonly Exchange[]): Promise<void> {
  const create = (path: string, name: string) =>
    server.send(requestOf({ method: "POST", path, body: { metadata: { name } } })).catch(() => {});
  for (const name of new Set(exchanges.flatMap(({ path }) => /namespaces\/([^/?]+)\//.exec(path)?.[1] ?? []))) {
    await create("/api/v1/namespaces", name);
    await create(`/api/v1/namespaces/${name}/serviceaccounts`, "default");
  }
}

function requestOf({ method, path, body, type = "application/json" }: Omit<Exchange, "id">): Request {
  return { method, path, headers: { "Content-Type": type }, body: typeof body === "string" ? body : JSON.stringify(body) };
}

async function replay(server: Server, exchange: Exchange): Promise<Exchange> {
  try {
    const { status, headers, body } = await server.send(requestOf(exchange));
    const answer = maskJson(parseJson(body) ?? body, { keepsManagedFields: false });
    return { ...exchange, code: status, answer: headers.warning ? { ...(answer as JsonObject), "<warning>": headers.warning } : answer };
  } catch (error) {
    return { ...exchange, code: 0, answer: error instanceof Error ? error.message : String(error) };
  }
}

function compare(recorded: Exchange, actual: Exchange): Comparison {
  const linesOf = ({ code, answer }: Exchange) => [`= ${code}`, ...answerLines("  ", formatJson(answer ?? null))];
  const body = recorded.body === undefined ? "" : JSON.stringify(recorded.body).slice(0, BODY_SHOWN_MAX);
  return { id: recorded.id, title: `${recorded.method} ${recorded.path}\n  ${body}`, expected: linesOf(recorded), actual: linesOf(actual) };
}
