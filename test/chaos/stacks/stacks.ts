import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { KVService } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { messageHead } from "../../../src/lib/wire/grpc/index.ts";
import { installClient } from "../../libraries/install.ts";
import { GO, JAVA, PYTHON } from "../../libraries/subjects.ts";
import type { ProxyName } from "./proxies.ts";
import type { Side } from "./server.ts";

/** What a client is to do. Each command that a stack makes of it uses one connection. */
export interface Job {
  readonly side: Side;
  readonly url: string;
  readonly prefix: string;
  readonly token: string;
  readonly folder: string;
  readonly sizes: readonly number[];
  readonly isDirect: boolean;
}

export interface Stack {
  readonly name: string;
  readonly sides: readonly Side[];
  readonly proxies: readonly ProxyName[];
  commands(job: Job): readonly (readonly string[])[];
  /** Returns the number of calls of each step, and throws if the output reports a failure. */
  countCalls(output: string): number[];
}

/** Go's clients return the window for a value of this size only after its stream has ended. */
export const LATE_UPDATE_BYTES = 16_400;
/** This is longer than the period of the flood guard. */
const LONG_STEP_MS = 12_000;
const STEP_MS = 2_000;
/** A client that does nothing but cancel is a flood beyond 50,000 calls in 10 s. */
const CALLS_MAX = 40_000;
const CALLERS = 16;
const CANCEL_AFTER_MICROSECONDS = [0, 50, 200, 1_000, 3_000, 10_000, 50_000];
const LARGE_HEADER_BYTES = 45_000;
/** With windows of 2^14-1, 2^16-1 and 2^30-1 bytes, a response needs many updates, few or none. */
const WINDOW_BITS = [14, 16, 30];
const CLIENTS = "test/chaos/stacks/clients";

function listSteps({ sizes, isDirect }: Job): string[] {
  const steps = [
    ["get", 1, LONG_STEP_MS, CALLS_MAX, LATE_UPDATE_BYTES],
    ["get", CALLERS, STEP_MS, CALLS_MAX, sizes],
    ["put", CALLERS, STEP_MS, CALLS_MAX, 0],
    ["cancel", CALLERS, STEP_MS, CALLS_MAX, CANCEL_AFTER_MICROSECONDS],
    ["watch", CALLERS, STEP_MS, CALLS_MAX, 0],
    // The proxies refuse such headers themselves.
    ...(isDirect ? [["headers", 1, 0, 1, LARGE_HEADER_BYTES]] : []),
  ];
  return steps.map((step) => step.join("/"));
}

const playingSteps = (install: () => readonly string[]): Pick<Stack, "commands" | "countCalls"> => ({
  commands: (job) => [[...install(), job.side, job.url, job.prefix, ...listSteps(job)]],
  countCalls: (output) => [...output.matchAll(/^calls (\d+)$/gm)].map(([, count]) => Number(count)),
});

function h2loadCommands({ side, url, token, folder, sizes }: Job): string[][] {
  const h2load = ["h2load", "--clients=1", `--max-concurrent-streams=${CALLERS}`, `--duration=${STEP_MS}ms`];
  const request = KVService.range.request.bytes({ key: Buffer.from(`size-${LATE_UPDATE_BYTES}`) });
  const body = join(folder, "range-request");
  writeFileSync(body, Buffer.concat([messageHead(request.length), request]));
  const target =
    side === "store"
      ? ["--header=content-type: application/grpc", "--header=te: trailers", `--data=${body}`, url + KVService.range.path]
      : [`--header=authorization: Bearer ${token}`, ...sizes.map((size) => `${url}/size-${size}`)];
  return WINDOW_BITS.map((bits) => [...h2load, `--window-bits=${bits}`, `--connection-window-bits=${Math.max(bits, 16)}`, ...target]);
}

function countH2loadCalls(output: string): number[] {
  const [, succeeded = "0"] = / (\d+) succeeded, 0 failed, 0 errored, 0 timeout/.exec(output) ?? [];
  const [, dataBytes = "0"] = /\((\d+)\) data/.exec(output) ?? [];
  // A failed gRPC call has the status 200 too, but no data.
  if (succeeded === "0" || Number(dataBytes) < Number(succeeded) * 1_000) throw new Error(output);
  return [Number(succeeded)];
}

const BOTH = ["store", "api"] as const;
const PROXIES = ["haproxy", "nginx"] as const;
export const STACKS: readonly Stack[] = [
  {
    name: "go",
    sides: BOTH,
    proxies: [...PROXIES, "haproxy-large"],
    ...playingSteps(() => installClient({ name: "stack-go", ...GO }, CLIENTS)),
  },
  { name: "java", sides: BOTH, proxies: [], ...playingSteps(() => installClient({ name: "stack-java", ...JAVA }, CLIENTS)) },
  { name: "python", sides: ["store"], proxies: [], ...playingSteps(() => installClient({ name: "stack-python", ...PYTHON }, CLIENTS)) },
  { name: "node", sides: BOTH, proxies: [], ...playingSteps(() => [process.execPath, resolve(`${CLIENTS}/node.ts`)]) },
  { name: "h2load", sides: BOTH, proxies: PROXIES, commands: h2loadCommands, countCalls: countH2loadCalls },
];
