// Tier change: it is too slow for the quick tier.
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { afterEach, describe, expect, test } from "vitest";
import { ControlRefused, ControlUnreachable, controlGet, controlPost, serveControl } from "../../src/cluster/control/index.ts";
import {
  type ClusterFile,
  ClusterFileBroken,
  controlSocketPath,
  isPidAmbiguous,
  processState,
  readClusterFile,
  signal,
  updateClusterFile,
  withMaster,
} from "../../src/cluster/directory/index.ts";
import {
  describePortOwner,
  findExposedUrls,
  findPortsInUse,
  freePorts,
  isPortOfOthers,
  ownerOfPort,
  withFreePorts,
} from "../../src/cluster/processes/index.ts";
import { defaultClusterSpec } from "../../src/cluster/settings/index.ts";
import type { TlsSide } from "../../src/lib/host/index.ts";
import { getProcessRef } from "../../src/lib/host/process/index.ts";
import { IS_WINDOWS } from "../kit/systems.ts";

const directories: string[] = [];
function directory(): string {
  const made = mkdtempSync(join(tmpdir(), "trimast-test-"));
  directories.push(made);
  return made;
}
afterEach(() => {
  for (const d of directories.splice(0)) rmSync(d, { recursive: true, force: true });
});
const EMPTY: ClusterFile = { formatVersion: 2, spec: defaultClusterSpec(1), origin: "a test", masters: [] };

describe("cluster.json", () => {
  test("is absent, then what was written", () => {
    const d = directory();
    expect(readClusterFile(d)).toBeUndefined();
    updateClusterFile(d, () => EMPTY);
    updateClusterFile(d, (file) => file && withMaster(file, { ...getProcessRef(process.pid), name: "m1", socket: "s" }));
    expect(readClusterFile(d)?.masters.map((m) => [m.name, m.pid])).toEqual([["m1", process.pid]]);
  });

  test.each([
    ["{", "is not JSON"],
    ['{"formatVersion":3}', "has format 3; this release reads up to 2"],
    ['{"formatVersion":1,"spec":{"name":"a","teleport":true}}', "has settings that this release does not know: teleport"],
    ['{"formatVersion":1,"spec":{"name":"a","store":{"warp":9}}}', "has settings that this release does not know: warp"],
    ['{"formatVersion":1}', "does not name its masters"],
  ])("%s is refused", (text, says) => {
    const d = directory();
    writeFileSync(join(d, "cluster.json"), text);
    expect(() => readClusterFile(d)).toThrow(ClusterFileBroken);
    expect(() => readClusterFile(d)).toThrow(says);
  });

  test("a lock that a crash left behind is taken for stale", () => {
    const d = directory();
    const lock = join(d, "cluster.json.lock");
    writeFileSync(lock, "");
    utimesSync(lock, new Date(0), new Date(0));
    expect(updateClusterFile(d, () => EMPTY)).toMatchObject(EMPTY);
  });
});

// These tests play other systems with Unix sockets.
describe.skipIf(IS_WINDOWS)("processes", () => {
  const STARTED = { startedAt: "", socket: "" };
  const answering = async (socket: string, run: () => void): Promise<void> => {
    const server = await serveControl(socket, {});
    try {
      run();
    } finally {
      await server.close();
    }
  };

  test("an innocent process that got a remembered pid is not signalled, on any system", async () => {
    const child = spawn(process.execPath, ["-e", "setInterval(() => {}, 1000)"], { stdio: "ignore" });
    const socket = join(directory(), "control.sock");
    const pid = child.pid ?? 0;
    try {
      for (const platform of ["linux", "darwin", "win32"]) {
        for (const entry of [
          { pid, startedAt: "1", socket },
          { pid, ...STARTED },
          { pid, startedAt: "" },
        ]) {
          expect([platform, processState(entry, platform)]).toEqual([platform, "gone"]);
          expect(signal(entry, "SIGKILL", platform)).toBe(false);
        }
        expect(isPidAmbiguous({ pid, startedAt: "", socket }, platform)).toBe(true);
      }
      expect(child.signalCode).toBeNull();
    } finally {
      child.kill("SIGKILL");
    }
  });

  test("a process whose start is not known is the cluster's if its control socket is served", async () => {
    const socket = join(directory(), "control.sock");
    const entry = { pid: process.pid, startedAt: "", socket };
    await answering(socket, () => {
      expect(processState(entry, "win32")).toBe("running");
      expect(isPidAmbiguous(entry, "win32")).toBe(false);
    });
    expect(processState(entry, "win32")).toBe("gone");
  });
});

describe("ports", () => {
  test("free ones differ and are free; a taken one names its owner", async () => {
    const ports = await freePorts(6);
    expect(new Set(ports).size).toBe(6);
    // Below what Linux (and, higher still, others) gives to connections and to servers that ask for any port: they stay free until used.
    expect(Math.max(...ports)).toBeLessThan(32_768);
    const spec = await withFreePorts(defaultClusterSpec(1));
    expect(await findPortsInUse(spec.masters)).toEqual([]);
    const port = Number(new URL(spec.masters[0]?.peerUrls[0] ?? "").port);
    const server = createServer();
    await new Promise<void>((resolve) => server.listen({ port, host: "127.0.0.1" }, resolve));
    try {
      expect((await findPortsInUse(spec.masters)).map((t) => [t.port, t.member, t.use, t.code])).toEqual([
        [port, "m1", "peer", "EADDRINUSE"],
      ]);
      if (process.platform !== "linux") return;
      expect(ownerOfPort(port)?.pid).toBe(process.pid);
      expect(describePortOwner(port)).toContain(`(pid ${process.pid})`);
      const group = Number(execFileSync("ps", ["-o", "pgid=", "-p", `${process.pid}`], { encoding: "utf8" }));
      expect([[group], [1]].map((groups) => isPortOfOthers(port, groups))).toEqual([false, true]);
    } finally {
      await new Promise((resolve) => server.close(resolve));
    }
  });

  test("only loopback counts as loopback", () => {
    const [m1] = defaultClusterSpec(1).masters;
    const at = (url: string) => findExposedUrls(m1 ? [{ ...m1, clientUrls: [url] }] : []);
    expect(["http://127.0.0.1:1", "http://localhost:1", "http://[::1]:1", "http://127.8.9.1:1"].flatMap(at)).toEqual([]);
    expect(["http://0.0.0.0:1", "http://10.0.0.1:1", "http://127.example.com:1"].flatMap(at)).toHaveLength(3);
    expect(["https://0.0.0.0:1", "unix:///run/s", "unixs://s"].flatMap(at)).toEqual([]);
  });

  test("peers off loopback need the peers' certificates, not their encryption alone", () => {
    const [m1] = defaultClusterSpec(1).masters;
    const files = { kind: "files", certFile: "c", keyFile: "k" } as const;
    const at = (peer: TlsSide) => findExposedUrls(m1 ? [{ ...m1, peerUrls: ["https://10.0.0.1:1"], tls: { peer } }] : []);
    expect(at({ kind: "auto", days: 1 })).toHaveLength(1);
    expect(at(files)).toHaveLength(1);
    expect(at({ ...files, trustedCaFile: "ca" })).toEqual([]);
  });
});

// These tests name Unix sockets.
describe.skipIf(IS_WINDOWS)("control channel", () => {
  test("a path too long for a socket moves to the temporary directory, always the same one", () => {
    const long = join(tmpdir(), "x".repeat(120));
    expect(controlSocketPath("/a", "m1", "linux")).toBe("/a/m1/control.sock");
    expect(controlSocketPath(long, "m1", "linux")).toBe(controlSocketPath(long, "m1", "linux"));
    expect(Buffer.byteLength(controlSocketPath(long, "m1", "linux"))).toBeLessThan(100);
    expect(controlSocketPath(long, "m2", "linux")).not.toBe(controlSocketPath(long, "m1", "linux"));
    expect(controlSocketPath("/a", "m1", "win32")).toMatch(/^\\\\\.\\pipe\\trimast-[0-9a-f]{16}$/);
  });

  test("answers, refuses, and is unreachable when nobody listens", async () => {
    const socket = join(directory(), "s");
    // A dead process's socket is in the way.
    writeFileSync(socket, "");
    const server = await serveControl(socket, {
      "GET /status": () => ({ name: "m1" }),
      "POST /faults": (body) => {
        if ((body as { peers?: string }).peers === "nobody") throw new Error("no such peer");
        return { got: body };
      },
    });
    try {
      expect(await controlGet(socket, "/status")).toEqual({ name: "m1" });
      expect(await controlPost(socket, "/faults", { peers: "all" })).toEqual({ got: { peers: "all" } });
      await expect(controlPost(socket, "/faults", { peers: "nobody" })).rejects.toThrow(new ControlRefused("no such peer"));
      await expect(controlGet(socket, "/nothing")).rejects.toThrow("no GET /nothing");
    } finally {
      await server.close();
    }
    await expect(controlGet(socket, "/status")).rejects.toThrow(ControlUnreachable);
  });

  test("heartbeats keep a client waiting, and without them the route learns that it has left", async () => {
    const [beating, silent] = [join(directory(), "beating"), join(directory(), "silent")];
    let hasLeft = false;
    const servers = [
      await serveControl(beating, { "GET /late": () => sleep(2_500, "done") }, { heartbeatMs: 50 }),
      await serveControl(silent, { "GET /never": (_, left) => once(left, "abort").then(() => (hasLeft = true)) }),
    ];
    try {
      expect(await controlGet(beating, "/late", { timeoutMs: 1_000 })).toBe("done");
      await expect(controlGet(silent, "/never", { timeoutMs: 500 })).rejects.toThrow(ControlUnreachable);
      await expect.poll(() => hasLeft).toBe(true);
    } finally {
      await Promise.all(servers.map((server) => server.close()));
    }
  });
});
