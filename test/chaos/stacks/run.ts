import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { promisify } from "node:util";
import { stopProcess } from "../../kit/processes.ts";
import { countConnections } from "./connections.ts";
import { type ProxyName, startProxy } from "./proxies.ts";
import { CONFIG_MAPS, Server, type Side } from "./server.ts";
import { type Job, LATE_UPDATE_BYTES, STACKS, type Stack } from "./stacks.ts";

/** These are the sizes of frames and windows in the stacks, and the fractions of a window at which they return it. */
const BOUNDARIES = [4_096, 16_384, 32_768, 65_535, 1_048_576];
/** The offsets include a frame's header of 9 bytes, and gRPC's of 5. */
const OFFSETS = [-9, -5, -2, -1, 0, 1, 2, 5, 9];
const COMMAND_MS_MAX = 180_000;
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
const ERROR_CHARACTERS_MAX = 1_500;

interface Cell {
  readonly name: string;
  readonly stack: Stack;
  readonly side: Side;
  readonly proxy: ProxyName | undefined;
}
interface Field {
  readonly server: Server;
  readonly folder: string;
  readonly token: string;
  readonly sizes: Readonly<Record<Side, readonly number[]>>;
  readonly progress: (line: string) => void;
}
export interface StacksOptions {
  /** Only cells whose name begins with one of these are played. */
  readonly only: readonly string[] | undefined;
  readonly program: string | undefined;
  readonly progress: (line: string) => void;
}

const CELLS: readonly Cell[] = STACKS.flatMap((stack) =>
  stack.sides.flatMap((side) =>
    [undefined, ...stack.proxies].map((proxy) => ({ name: `${stack.name}-${side}-${proxy ?? "direct"}`, stack, side, proxy })),
  ),
);

/** Stores values whose responses end around each boundary, and returns their sizes. */
async function createValues(server: Server, side: Side): Promise<number[]> {
  await server.createValue(side, 1);
  await server.createValue(side, LATE_UPDATE_BYTES);
  const sizes: number[] = [];
  for (const boundary of BOUNDARIES) {
    const probe = boundary - 1_000;
    const overhead = (await server.createValue(side, probe)) - probe;
    sizes.push(...OFFSETS.map((offset) => boundary - overhead + offset));
  }
  for (const size of sizes) await server.createValue(side, size);
  return sizes;
}

function findWrongWrites(output: string, stored: ReadonlyMap<string, number>): string[] {
  const acknowledged = [...output.matchAll(/^acknowledged (\S+)$/gm)].map(([, key = ""]) => key);
  const lost = acknowledged.filter((key) => !stored.has(key));
  const repeated = [...stored].filter(([, count]) => count > 1).map(([key]) => key);
  return [
    ...(lost.length > 0 ? [`${lost.length} acknowledged puts are not stored, such as ${lost[0]}`] : []),
    ...(repeated.length > 0 ? [`${repeated.length} puts are stored more than once, such as ${repeated[0]}`] : []),
  ];
}

async function runCommand({ server, token, progress }: Field, cell: Cell, [program = "", ...args]: readonly string[]): Promise<string[]> {
  const env = { ...process.env, TOKEN: token, SSL_CERT_FILE: server.pkiFile("ca.crt") };
  // nginx opens a connection for each concurrent call, and closes it when the call is cancelled.
  const stopCounting = cell.proxy === "nginx" ? undefined : countConnections(server.port(cell.side));
  const { stdout, failure } = await promisify(execFile)(program, args, { env, timeout: COMMAND_MS_MAX, maxBuffer: OUTPUT_BYTES_MAX }).then(
    (result) => ({ ...result, failure: undefined }),
    (error: { stdout: string; stderr: string; code: unknown }) => ({
      stdout: error.stdout,
      failure: `${program} failed (${error.code}): ${error.stderr.slice(0, ERROR_CHARACTERS_MAX)}`,
    }),
  );
  const connections = stopCounting?.();
  const wrong = findWrongWrites(stdout, await server.countWrites(cell.side, `${cell.name}-`));
  if (cell.proxy === undefined && connections !== 1) wrong.push(`the client used ${connections} connections`);
  if (failure !== undefined) return [...wrong, failure];
  const cancelled = stdout.match(/^cancelled /gm)?.length ?? 0;
  progress(
    `${cell.name}: calls ${cell.stack.countCalls(stdout).join(" ")}, cancelled ${cancelled}, connections ${connections ?? "not counted"}`,
  );
  return wrong;
}

async function playCell(field: Field, cell: Cell): Promise<string[]> {
  const { server, folder, token } = field;
  const { side } = cell;
  const earlierLines = server.disconnections().length;
  const proxy = cell.proxy && (await startProxy(cell.proxy, server, side, folder));
  const host = `127.0.0.1:${proxy?.port ?? server.port(side)}`;
  const url = side === "store" ? `http://${host}` : `https://${host}${CONFIG_MAPS}`;
  // With its default buffer, HAProxy 2.6 loses the trailers of some large responses, also in front of etcd. `haproxy-large` plays those.
  const sizes = cell.proxy === "haproxy" && side === "store" ? [1] : field.sizes[side];
  const job: Job = { side, url, token, folder, prefix: `${cell.name}-`, sizes, isDirect: proxy === undefined };
  const wrong: string[] = [];
  try {
    for (const command of cell.stack.commands(job)) wrong.push(...(await runCommand(field, cell, command)));
  } catch (error) {
    wrong.push(String(error));
  } finally {
    if (proxy !== undefined) await stopProcess(proxy.child, "SIGTERM");
  }
  return [...wrong, ...server.disconnections().slice(earlierLines)].map((line) => `${cell.name}: ${line}`);
}

/** Drives real HTTP/2 stacks at full speed, and returns what went wrong. */
export async function runStacks({ only, program = "dist/trimast.js", progress }: StacksOptions): Promise<string[]> {
  const cells = CELLS.filter(({ name }) => only?.some((start) => name.startsWith(start)) ?? true);
  if (cells.length === 0) throw new Error(`no such cell; there are: ${CELLS.map(({ name }) => name).join(", ")}`);
  const folder = mkdtempSync(join(tmpdir(), "trimast-stacks-"));
  const server = new Server(resolve(program), join(folder, "cluster"));
  try {
    const token = await server.createToken();
    const sizes = { store: await createValues(server, "store"), api: await createValues(server, "api") };
    const wrong: string[] = [];
    for (const cell of cells) wrong.push(...(await playCell({ server, folder, token, sizes, progress }, cell)));
    return wrong;
  } finally {
    await server.stop();
    rmSync(folder, { recursive: true, force: true });
  }
}
