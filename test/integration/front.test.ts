import { readdirSync, readFileSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { TestApi } from "../kit/api.ts";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";

interface ClusterFile {
  readonly masters: readonly { readonly name: string; readonly pid: number }[];
  readonly spec: { readonly front: string };
}
const fileOf = (api: TestApi): ClusterFile => JSON.parse(readFileSync(join(api.directory, "cluster.json"), "utf8"));

/** As /proc/net/tcp has it. */
const LISTENS = "0A";
/** Masters that have the socket at the address that all share: the system gives each of them connections. */
function atFront(api: TestApi): readonly string[] {
  const { masters, spec } = fileOf(api);
  const port = Number(new URL(spec.front).port).toString(16).toUpperCase().padStart(4, "0");
  const rows = readFileSync("/proc/net/tcp", "utf8")
    .split("\n")
    .map((line) => line.trim().split(/\s+/));
  const sockets = rows.filter(([, local, , state]) => local?.endsWith(`:${port}`) && state === LISTENS).map((row) => `socket:[${row[9]}]`);
  const has = (pid: number): boolean =>
    readdirSync(`/proc/${pid}/fd`).some((fd) => {
      try {
        return sockets.includes(readlinkSync(`/proc/${pid}/fd/${fd}`));
      } catch {
        return false;
      }
    });
  return masters.filter(({ pid }) => has(pid)).map(({ name }) => name);
}

describe.skipIf(lacks(missingLinux()))("the address that all masters share", () => {
  let api: TestApi;
  beforeAll(async () => {
    api = await TestApi.start(3);
  });
  afterAll(() => api.stop());
  const all = ["m1", "m2", "m3"];

  test("a master that was killed and started again answers there with the others", async () => {
    expect(atFront(api)).toEqual(all);
    await api.trimast("kill", "m1");
    await api.trimast("start", "m1");
    expect(atFront(api).toSorted()).toEqual(all);
  });

  test("and so does each after a rolling restart", async () => {
    await api.trimast("restart", "--rolling");
    expect(atFront(api).toSorted()).toEqual(all);
    expect((await api.request("GET", "/readyz")).code).toBe(200);
  });

  test("and two that were killed together; until they are back, the third one answers alone", async () => {
    for (const name of ["m2", "m3"]) await api.trimast("kill", name);
    await until("m1 answers", () => api.requestAt(fileOf(api).spec.front, "GET", "/livez", undefined, {}));
    await api.trimast("start", "--all");
    expect(atFront(api).toSorted()).toEqual(all);
  });
});
