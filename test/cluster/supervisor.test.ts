// Tier change: it is too slow for the quick tier.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { request } from "node:https";
import { connect } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterEach, beforeEach, expect, test } from "vitest";
import { readUpSettings } from "../../src/cli/up/flags.ts";
import { isAlive } from "../../src/cluster/directory/index.ts";
import { prepareCertificates } from "../../src/cluster/pki/index.ts";
import { Supervisor } from "../../src/cluster/processes/index.ts";
import { getProcessRef } from "../../src/lib/host/process/index.ts";
import { planUp } from "../../src/operations/up/plan.ts";
import { IS_WINDOWS } from "../kit/systems.ts";
import { until } from "../kit/until.ts";

let dataDir = "";
beforeEach(() => {
  dataDir = mkdtempSync(join(tmpdir(), "trimast-supervisor-"));
});
afterEach(() => rmSync(dataDir, { recursive: true, force: true }));

const statusOf = (url: string): Promise<number | undefined> =>
  new Promise((resolve, reject) => {
    // Probes do not wait for a start, and these checks do not depend on the speed of the store.
    request(`${url}/readyz?exclude=etcd&exclude=etcd-readiness`, { rejectUnauthorized: false, agent: false }, (response) => {
      response.resume();
      resolve(response.statusCode);
    })
      .on("error", reject)
      .end();
  });

test("a start is over when the APIs of all masters are ready", async () => {
  const { spec } = await planUp(dataDir, undefined, readUpSettings({ masters: "3", nodes: "0", ports: "auto" }));
  const supervisor = new Supervisor({ dataDir, cluster: spec, attached: true, restart: false, onEvent: () => {} });
  const names = spec.masters.map((m) => m.name);
  prepareCertificates(dataDir, spec, spec.masters);
  await supervisor.start(names);
  try {
    await supervisor.ready(60_000);
    const answers = Promise.all([spec.front, ...spec.masters.map((m) => m.apiUrl)].map((url) => statusOf(url ?? "")));
    expect(await answers).toEqual([200, 200, 200, 200]);
  } finally {
    await supervisor.stop();
  }
});

/** Stands in for masters that listen and know a leader. Those named in UNREADY never load their API. */
const FAKE_MASTER = `
const { name } = JSON.parse(require("node:fs").readFileSync(process.argv[2], "utf8"));
process.on("disconnect", () => process.exit());
process.send({ kind: "listening" });
if (!process.env.UNREADY.includes(name)) process.send({ kind: "serving" });
process.send({ kind: "leader", leader: "m1", term: 1 });
`;

test.each([
  ["m3", false, "goes on without m3"],
  // A socket cannot be inherited on Windows.
  ["m1", true, IS_WINDOWS ? "m1: not ready" : "goes on without m1"],
  ["m1", false, "m1: not ready"],
  ["m2 m3", true, "m2, m3: not ready"],
])("a start in which %s cannot load (shared front: %s): %s", async (unready, sharesFront, outcome) => {
  const { spec } = await planUp(dataDir, undefined, readUpSettings({ masters: "3", nodes: "0", ports: "auto" }));
  const file = join(dataDir, "fake-master.cjs");
  writeFileSync(file, FAKE_MASTER);
  const request = { program: { node: process.execPath, file, environment: { ...process.env, UNREADY: unready } } };
  let reports = 0;
  const onEvent = ({ kind }: { readonly kind: string }) => kind === "leader" && reports++;
  const supervisor = new Supervisor({ dataDir, cluster: spec, attached: true, restart: false, onEvent });
  if (!sharesFront) supervisor.adoptSockets({}, undefined);
  await supervisor.start(["m1", "m2", "m3"], request);
  try {
    await until("all know a leader", () => reports === 3);
    // Each of the two limits ends the wait by itself.
    const limits = outcome.startsWith("goes on")
      ? [
          [3_600_000, 1],
          [1, 3_600_000],
        ]
      : [[20, 1]];
    for (const [timeoutMs = 0, lastApisMs] of limits) {
      const ended = supervisor.ready(timeoutMs, lastApisMs).then((names) => `goes on without ${names}`, String);
      expect(await ended).toContain(outcome);
    }
  } finally {
    await supervisor.stop();
  }
});

test("a master is started although its supervisor has not yet heard of its end", async () => {
  const { spec } = await planUp(dataDir, undefined, readUpSettings({ masters: "1", roles: "store", ports: "auto" }));
  const supervisor = new Supervisor({ dataDir, cluster: spec, attached: true, restart: false, onEvent: () => {} });
  await supervisor.start(["m1"]);
  try {
    await supervisor.ready(60_000);
    const first = getProcessRef(supervisor.pidOf("m1") ?? 0);
    supervisor.kill("m1", "SIGKILL");
    // Without a turn of the event loop, the exit event cannot arrive.
    for (let polls = 0; isAlive(first) && polls < 6_000; polls++) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 10);
    await supervisor.start(["m1"]);
    expect(supervisor.pidOf("m1")).not.toBe(first.pid);
    expect(supervisor.running).toEqual(["m1"]);
    await supervisor.ready(60_000);
  } finally {
    await supervisor.stop();
  }
});

const ANSWERS_AT_FRONT = `
process.on("message", ({ use }, handle) => use === "front" && require("node:net").createServer((socket) => socket.end(name)).listen(handle));
process.send({ kind: "wantsSockets" });
`;

test.skipIf(IS_WINDOWS)("masters that are started again accept at the shared address, which refuses clients while none runs", async () => {
  const { spec } = await planUp(dataDir, undefined, readUpSettings({ masters: "3", nodes: "0", ports: "auto" }));
  const file = join(dataDir, "fake-master.cjs");
  writeFileSync(file, FAKE_MASTER + ANSWERS_AT_FRONT);
  const request = { program: { node: process.execPath, file, environment: { ...process.env, UNREADY: "" } } };
  const supervisor = new Supervisor({ dataDir, cluster: spec, attached: true, restart: false, onEvent: () => {} });
  const askFront = () => text(connect(Number(new URL(spec.front ?? "").port), "127.0.0.1"));
  const kill = (name: string) => {
    supervisor.kill(name, "SIGKILL");
    return until(`${name} has ended`, () => !supervisor.running.includes(name));
  };
  await supervisor.start(["m1"], request);
  try {
    await supervisor.start(["m2"], request);
    await kill("m1");
    expect(await askFront()).toBe("m2");
    await kill("m2");
    await expect(askFront()).rejects.toThrow("ECONNREFUSED");
    await supervisor.start(["m3"], request);
    expect(await askFront()).toBe("m3");
  } finally {
    await supervisor.stop();
  }
});
