import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { COST } from "../../src/master/process/index.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import type { Store } from "../conformance/etcd/subject.ts";
import { clusterFlag, launchEtcd } from "./etcd-member.ts";
import { freePorts } from "./ports.ts";
import { stopProcess } from "./processes.ts";
import { until } from "./until.ts";

/** Beyond, a program that is there would be taken for one that is not, and its tests left out. */
export const STARTED_MS_MAX = 60_000;

/** Whether a program can be started here: tests that need it say so and are skipped. */
export function has(program: string, args: readonly string[] = ["--version"]): boolean {
  try {
    execFileSync(program, [...args], { stdio: "ignore", timeout: STARTED_MS_MAX });
    return true;
  } catch (error) {
    return error instanceof Error && "status" in error && error.status !== null && error.status !== undefined && error.status !== 127;
  }
}

export async function connect(endpoints: readonly string[]): Promise<Store> {
  const api = new RemoteEtcd({ endpoints });
  const version = await until(`${endpoints} answers`, async () => (await api.status({})).version);
  return { api, version, close: async () => api.close() };
}

/** A real etcd on loopback ports of its own, with an empty store or with the one in `directory`. The directory goes with it. */
export async function startRealEtcd(
  program = "etcd",
  directory = mkdtempSync(join(tmpdir(), "trimast-real-etcd-")),
): Promise<Store & { readonly endpoint: string; readonly kill: () => Promise<void> }> {
  const [client, peer] = (await freePorts(2)).map((port) => `http://127.0.0.1:${port}`) as [string, string];
  const member = { name: "e1", dataDir: directory, endpoint: client, peerUrl: peer };
  const child = launchEtcd([program], member, [...clusterFlag([member]), "--log-level=error", `--bcrypt-cost=${COST.min}`]);
  const store = await connect([client]);
  const kill = async (): Promise<void> => {
    await store.close();
    await stopProcess(child);
  };
  return {
    ...store,
    endpoint: client,
    kill,
    close: async () => {
      await kill();
      rmSync(directory, { recursive: true, force: true });
    },
  };
}
