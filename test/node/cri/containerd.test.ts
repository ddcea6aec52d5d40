import { PassThrough } from "node:stream";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type ContainerConfig, CriError, type PodSandboxConfig } from "../../../src/node/cri/api/index.ts";
import { RemoteCri } from "../../../src/node/cri/client/index.ts";
import { type Containerd, containerdLacks, IMAGE, startContainerd } from "../../kit/containerd.ts";
import { lacks } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";

const missing = containerdLacks();
// In the machine's network: a test needs no addresses, and leaves none behind.
const namespaces = { network: "node", pid: "container", ipc: "pod" } as const;
const seccomp = { kind: "unconfined" } as const;
const resources = { cpuShares: 2, cpuQuotaMicros: 0, cpuPeriodMicros: 0, memoryLimitBytes: 0, swapLimitBytes: 0, oomScoreAdjust: 0 };

describe.skipIf(lacks(missing))("containerd", () => {
  let containerd: Containerd;
  let cri: RemoteCri;
  let pod: PodSandboxConfig;
  let sandboxId: string;
  beforeAll(async () => {
    containerd = await startContainerd();
    cri = new RemoteCri(containerd.socket);
    pod = {
      identity: { name: "p", namespace: "n", uid: "u", attempt: 0 },
      hostname: "",
      logDirectory: containerd.root,
      ports: [],
      labels: { "example.test/uid": "u" },
      annotations: { "example.test/note": "{}" },
      namespaces,
      sysctls: {},
      cgroupParent: containerd.cgroup,
      security: { privileged: false, supplementalGroups: [], seccomp },
    };
    sandboxId = await cri.runPodSandbox(pod, "");
  });
  afterAll(async () => {
    for (const { id } of await cri.listPodSandboxes()) {
      await cri.stopPodSandbox(id);
      await cri.removePodSandbox(id);
    }
    cri.close();
    await containerd.stop();
  });

  const start = async (name: string, command: readonly string[], more: Partial<ContainerConfig> = {}): Promise<string> => {
    const image = await cri.imageStatus(IMAGE);
    const security = {
      privileged: false,
      addCapabilities: [],
      dropCapabilities: [],
      supplementalGroups: [],
      seccomp,
      apparmor: { kind: "runtimeDefault" } as const,
    };
    const id = await cri.createContainer(
      sandboxId,
      {
        name,
        attempt: 0,
        image: { requested: IMAGE, ref: image?.id ?? "" },
        command,
        args: [],
        workingDirectory: "",
        env: [["GREETING", "hello"]],
        mounts: [],
        devices: [],
        labels: { name },
        annotations: {},
        logPath: `${name}.log`,
        stdin: false,
        stdinOnce: false,
        tty: false,
        namespaces,
        resources: { ...resources, cpusetCpus: "", hugepageLimits: [], unified: {} },
        security: { ...security, readOnlyRoot: false, noNewPrivileges: false, maskedPaths: [], readOnlyPaths: [] },
        stopSignal: "",
        ...more,
      },
      pod,
    );
    await cri.startContainer(id);
    return id;
  };

  test("keeps what the kubelet wrote at a pod", async () => {
    const [sandbox] = await cri.listPodSandboxes({ "example.test/uid": "u" });
    expect(sandbox).toMatchObject({ id: sandboxId, isReady: true, identity: pod.identity, annotations: pod.annotations });
    expect(await cri.listPodSandboxes({ "example.test/uid": "other" })).toEqual([]);
  });

  test("tells how a container ended", async () => {
    const id = await start("ends", ["sh", "-c", "exit 7"]);
    const status = await until("it has ended", async () => {
      const now = await cri.containerStatus(id);
      return now.state === "exited" && now;
    });
    expect(status).toMatchObject({ exitCode: 7, reason: "Error", image: IMAGE });
    // The two clocks of a quick end may differ by a moment.
    expect(Math.min(status.startedMs, status.finishedMs)).toBeGreaterThan(status.createdMs - 1);
  });

  test("runs commands, with their input, output and exit code", async () => {
    const id = await start("lives", ["sleep", "1000"]);
    const { exitCode, stdout } = await cri.execSync(id, ["sh", "-c", "echo $GREETING; exit 3"], 10);
    expect([exitCode, Buffer.from(stdout).toString()]).toEqual([3, "hello\n"]);
    const stdin = new PassThrough();
    const out = new PassThrough();
    let length = 0;
    out.on("data", (bytes: Buffer) => {
      length += bytes.length;
    });
    stdin.end(Buffer.alloc(1_000_000, "x"));
    const streams = { stdin, stdout: out, stderr: undefined, tty: false, onResize: () => {}, signal: new AbortController().signal };
    expect(await cri.exec(id, ["sh", "-c", "cat; exit 5"], streams)).toBe(5);
    expect(length).toBe(1_000_000);
  });

  test("a command that takes too long, and a container that does not exist, are told apart", async () => {
    const id = await start("slow", ["sleep", "1000"]);
    const codeOf = (error: unknown): unknown => (error instanceof CriError ? error.code : error);
    expect(await cri.execSync(id, ["sleep", "100"], 1).catch(codeOf)).toBe("deadline");
    expect(await cri.containerStatus("none").catch(codeOf)).toBe("notFound");
    await cri.removeContainer("none");
  });
});
