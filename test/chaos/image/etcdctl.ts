// Uses the image's etcdctl as compose files and charts for etcd do.
import assert from "node:assert/strict";
import { resolve } from "node:path";
import { until } from "../../kit/until.ts";
import { IMAGE, inspect, isHealthy, logsOf, podman, run, untilHealthy } from "./podman.ts";

const PROJECT = "trimast-etcdctl";
const SERVICES = ["m1", "m2", "m3"];
const containerOf = (service: string): string => `${PROJECT}_${service}_1`;
const etcdctl = (service: string, ...args: readonly string[]): Promise<string> => podman("exec", containerOf(service), "etcdctl", ...args);

async function startService(service: string): Promise<void> {
  const file = resolve("test/chaos/image/etcdctl-compose.yaml");
  await run(["podman-compose", "-p", PROJECT, "-f", file, "up", "--detach", "--no-deps", service]);
  assert.match(await inspect(containerOf(service), "Config.Healthcheck.Test"), /etcdctl.+endpoint.+health/);
  await untilHealthy(containerOf(service));
}

/** As PID 1, a program gets only the signals that it handles. */
async function stopLockHolder(): Promise<void> {
  const options = ["--detach", "--name", "holder", "--network", `${PROJECT}_default`, "--no-healthcheck"];
  await podman("run", ...options, IMAGE, "etcdctl", "--endpoints", "m2:2379", "lock", "--ttl", "600", "job");
  await until("the lock is held", async () => (await logsOf("holder")).includes("job/"));
  await podman("stop", "holder");
  assert.equal(await inspect("holder", "State.ExitCode"), "0");
  assert.equal(await etcdctl("m1", "get", "job/", "--prefix"), "");
}

export async function playEtcdctl(): Promise<readonly string[]> {
  await startService("m1");
  await etcdctl("m1", "put", "greeting", "hello");
  for (const service of SERVICES.slice(1)) await startService(service);
  const members = (await etcdctl("m3", "member", "list")).match(/(?<=, started, )\w+/g);
  assert.deepEqual(members?.toSorted(), SERVICES);
  assert.equal((await etcdctl("m3", "endpoint", "health", "--cluster")).match(/is healthy/g)?.length, SERVICES.length);
  for (const service of SERVICES) assert.equal(await etcdctl(service, "get", "greeting", "--print-value-only"), "hello");
  await stopLockHolder();

  await podman("kill", containerOf("m2"), containerOf("m3"));
  await until("m1 is unhealthy without a quorum", async () => !(await isHealthy(containerOf("m1"))));
  return [
    "etcdctl endpoint health passed on each member, and failed without a quorum",
    "a script grew the cluster from one member to three with etcdctl member add",
    "etcdctl lock as PID 1 released its lock on SIGTERM",
  ];
}
