// Needs Linux: a runtime listens on a Unix socket.
import { mkdtempSync, rmSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import {
  ContainerStatsRequest,
  ContainerStatsResponse,
  ListContainerStatsRequest,
  ListContainerStatsResponse,
} from "../../../src/lib/wire/gen/cri-runtime.ts";
import { Reader } from "../../../src/lib/wire/index.ts";
import { type ContainerConfig, type CriApi, CriError, type PodSandboxConfig } from "../../../src/node/cri/api/index.ts";
import { RemoteCri } from "../../../src/node/cri/client/index.ts";
import { credentialsOf } from "../../../src/node/cri/server/configs.ts";
import { type CriServer, serveCri } from "../../../src/node/cri/server/index.ts";
import { criMethods } from "../../../src/node/cri/server/methods.ts";
import { CONTAINER, POD } from "../containers/samples.ts";

/** Remembers what it was called with, and answers with what the test sets. */
class FakeRuntime {
  calls: unknown[][] = [];
  answer: () => unknown = () => "id";
  readonly api = new Proxy({} as CriApi, {
    get:
      (_, name) =>
      async (...args: unknown[]): Promise<unknown> => {
        this.calls.push([name, ...args]);
        return this.answer();
      },
  });
}

describe("a runtime behind the socket of CRI", () => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-cri-"));
  const socket = join(directory, "cri.sock");
  const fake = new FakeRuntime();
  let server: CriServer;
  let client: RemoteCri;
  beforeAll(async () => {
    server = await serveCri(fake.api, socket);
    client = new RemoteCri(socket);
  });
  afterAll(async () => {
    client.close();
    await server.close();
    rmSync(directory, { recursive: true });
  });

  test("gets configurations as the client wrote them", async () => {
    const pod: PodSandboxConfig = {
      ...POD,
      ports: [{ protocol: "UDP", containerPort: 53, hostPort: 5353, hostIp: "127.0.0.1" }],
      namespaces: { network: "node", pid: "pod", ipc: "node" },
      sysctls: { "net.core.somaxconn": "10" },
      cgroupParent: "/kubepods/pod1",
      security: { privileged: true, runAsUser: 0, supplementalGroups: [5], seccomp: { kind: "localhost", path: "/profile" } },
    };
    const container: ContainerConfig = {
      ...CONTAINER,
      command: ["a", ""],
      env: [["A", "b=c"]],
      mounts: [
        { hostPath: "/a", containerPath: "/b", isReadOnly: true, propagation: "bidirectional" },
        { hostPath: "", containerPath: "/c", isReadOnly: true, propagation: "private", image: { ref: "x", subPath: "y" } },
      ],
      devices: [{ hostPath: "/dev/fuse", containerPath: "/dev/fuse", permissions: "rw" }],
      namespaces: { ...CONTAINER.namespaces, pid: { target: "c1" } },
      resources: { ...CONTAINER.resources, memoryLimitBytes: 2 ** 40, oomScoreAdjust: -997, unified: { "memory.high": "1" } },
      stopSignal: "SIGUSR1",
    };
    fake.calls = [];
    await client.runPodSandbox(pod, "handler");
    await client.createContainer("p".repeat(64), container, pod);
    expect(fake.calls).toEqual([
      ["runPodSandbox", pod, "handler"],
      ["createContainer", "p".repeat(64), container, pod],
    ]);
  });

  test("logins come in one or in two parts", () => {
    const none = { username: "", password: "", auth: "", serverAddress: "", identityToken: "", registryToken: "" };
    const auth = Buffer.from("me:a:b\0").toString("base64");
    expect(credentialsOf({ ...none, auth })).toEqual({ username: "me", password: "a:b", token: "" });
    expect(credentialsOf({ ...none, auth, username: "you", password: "c" })).toEqual({ username: "you", password: "c", token: "" });
    expect(credentialsOf({ ...none, registryToken: "t" })).toEqual({ username: "", password: "", token: "", registryToken: "t" });
    expect(credentialsOf({ ...none, identityToken: "i" })).toEqual({ username: "", password: "", token: "i" });
    expect(() => credentialsOf({ ...none, auth: "bWU=" })).toThrow("NAME:PASSWORD");
  });

  test("its errors keep their codes", async () => {
    for (const code of ["notFound", "invalid", "alreadyExists", "deadline", "unavailable", "unimplemented", "unknown"] as const) {
      fake.answer = () => {
        throw new CriError(code, `it is ${code}`);
      };
      await expect(client.startContainer("c".repeat(64))).rejects.toMatchObject({ code, message: `it is ${code}` });
    }
  });

  test("the beginning of an id is enough, unless several begin so", async () => {
    const containers = ["aa1", "aa2", "b"].map((id) => ({ id }));
    fake.answer = () => containers;
    fake.calls = [];
    await client.startContainer("b");
    expect(fake.calls.at(-1)).toEqual(["startContainer", "b"]);
    await expect(client.startContainer("aa")).rejects.toThrow("2 ids begin with aa");
  });

  test("usage is that of the containers that were asked for", async () => {
    const containers = ["a", "b"].map((name) => ({ ...CONTAINER, id: name.repeat(64), podSandboxId: "p", labels: { name } }));
    const usage = {
      atMs: 1,
      cpuNanos: 2,
      memoryWorkingSetBytes: 3,
      memoryRssBytes: 4,
      diskBytes: 5,
      inodes: 6,
      podSandboxId: "p",
      name: "",
    };
    const api = new Proxy({} as CriApi, {
      get:
        (_, name) =>
        async (filter: { readonly labels?: { readonly name?: string } } = {}) =>
          name === "listContainerUsage"
            ? containers.map(({ id }) => ({ ...usage, id }))
            : containers.filter(({ labels }) => filter.labels?.name === undefined || filter.labels.name === labels.name),
    });
    const [one, list] = ["ContainerStats", "ListContainerStats"].map((name) =>
      criMethods(api, {} as never).find(({ path }) => path.endsWith(`/${name}`)),
    );
    const asked = ListContainerStatsRequest.encode({ filter: { labelSelector: [{ key: "name", value: "b" }] } }).finish();
    const listed = ListContainerStatsResponse.decode(Reader.create((await list?.answer(Reader.create(asked)))?.finish() as Uint8Array));
    expect(listed.stats.map(({ attributes }) => attributes?.id)).toEqual(["b".repeat(64)]);
    const first = ContainerStatsRequest.encode({ containerId: "a" }).finish();
    const { stats } = ContainerStatsResponse.decode(Reader.create((await one?.answer(Reader.create(first)))?.finish() as Uint8Array));
    expect(stats?.attributes?.id).toBe("a".repeat(64));
  });

  test("its socket is for this user alone", () => {
    expect(statSync(socket).mode & 0o777).toBe(0o600);
  });
});
