import { execFileSync } from "node:child_process";
import {
  chmodSync,
  chownSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { hostname } from "node:os";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ContainerRuntime } from "../../../src/node/containers/index.ts";
import type { ContainerConfig, ContainerStatus, PodSandboxConfig, ProcessStreams } from "../../../src/node/cri/api/index.ts";
import { lacks } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";
import { missingForContainers, TestMachine } from "./machine.ts";
import { CONTAINER, POD } from "./samples.ts";

/** Writes what an address answers. */
const FETCH = "fetch(process.argv[1]).then((answer) => answer.text()).then((text) => process.stdout.write(text))";
const missing = missingForContainers();

const places: readonly [string, boolean][] = [
  ["in this process", false],
  ["over the socket of CRI", true],
];

describe.skipIf(lacks(missing)).each(places)("containers %s", (_, overSocket) => {
  let machine: TestMachine;
  let pod: string;
  beforeAll(async () => {
    machine = await TestMachine.start({ overSocket });
    pod = await run({});
  });
  afterAll(() => machine.stop());

  const run = (config: Partial<PodSandboxConfig>): Promise<string> =>
    machine.runtime.runPodSandbox({ ...POD, logDirectory: join(machine.base, "logs"), ...config }, "");
  let lastName = 0;
  async function create(script: string, config: Partial<ContainerConfig> = {}, podId = pod): Promise<string> {
    const name = `c${++lastName}`;
    return machine.runtime.createContainer(
      podId,
      {
        ...CONTAINER,
        name,
        logPath: `${name}.log`,
        command: ["sh", "-c", script],
        ...config,
      },
      POD,
    );
  }
  async function start(script: string, config: Partial<ContainerConfig> = {}, podId = pod): Promise<string> {
    const id = await create(script, config, podId);
    await machine.runtime.startContainer(id);
    return id;
  }
  const status = (id: string): Promise<ContainerStatus> => machine.runtime.containerStatus(id);
  async function end(id: string): Promise<ContainerStatus> {
    await until("the container ends", async () => (await status(id)).state === "exited");
    return status(id);
  }
  async function log(id: string): Promise<string[]> {
    return readFileSync((await status(id)).logPath, "utf8")
      .trimEnd()
      .split("\n")
      .map((line) => line.replace(/^\S+ /, ""));
  }
  async function output(id: string, ...command: readonly string[]): Promise<string> {
    const { stdout, stderr } = await machine.runtime.execSync(id, command, 0);
    return Buffer.concat([stdout, stderr]).toString().trim();
  }

  test("has the devices that the machine describes for the Container Device Interface, with their hooks", async () => {
    const folder = join(machine.base, "cdi");
    mkdirSync(folder, { recursive: true });
    const seen = join(machine.base, "hook");
    const containerEdits = {
      env: ["GPU=zero"],
      deviceNodes: [{ path: "/dev/gpu0", hostPath: "/dev/zero" }],
      mounts: [{ hostPath: folder, containerPath: "/gpu", options: ["ro"] }],
      hooks: [{ hookName: "createRuntime", path: "/bin/touch", args: ["touch", seen] }],
    };
    writeFileSync(
      join(folder, "gpu.json"),
      JSON.stringify({ cdiVersion: "0.6.0", kind: "test.example/gpu", devices: [{ name: "0", containerEdits }] }),
    );
    const id = await start("echo $GPU $(head -c 3 /dev/gpu0 | wc -c) $(ls /gpu)", { cdiDevices: ["test.example/gpu=0"] });
    await end(id);
    expect(await log(id)).toEqual(["stdout F zero 3 gpu.json"]);
    expect(existsSync(seen)).toBe(true);
    await expect(create("true", { cdiDevices: ["test.example/gpu=9"] })).rejects.toThrow("unresolvable CDI devices test.example/gpu=9");
  });

  test("an imported image is not asked for at its registry", async () => {
    const [image] = await machine.runtime.listImages();
    expect(await machine.runtime.pullImage(CONTAINER.image.requested, undefined)).toBe(image?.id);
  });

  test("a container names its image as the list of images does", async () => {
    const { runtime } = machine;
    const image = await runtime.imageStatus("test:1");
    const container = await create("true");
    const [listed] = (await runtime.listContainers()).filter(({ id }) => id === container);
    expect([(await status(container)).imageId, listed?.imageId]).toEqual([image?.id, image?.id]);
  });

  test("two containers of a pod reach each other on localhost, and another pod by its address", async () => {
    const web = await start("cd /tmp && echo hello > index.html && exec httpd -f -p 8080");
    const ask = (address: string, podId: string): Promise<string> =>
      start(`until wget -qO- http://${address}:8080/index.html; do sleep 0.1; done`, {}, podId);
    const [address = ""] = (await machine.runtime.podSandboxStatus(pod)).ips;
    const other = await run({});
    for (const id of [await ask("127.0.0.1", pod), await ask(address, other)]) {
      expect(await end(id)).toMatchObject({ exitCode: 0, reason: "Completed" });
      expect((await log(id)).at(-1)).toBe("stdout F hello");
    }
    // As a kubelet may, after a call has timed out.
    await Promise.all([machine.runtime.removePodSandbox(other), machine.runtime.removePodSandbox(other)]);
    await machine.runtime.removeContainer(web);
  });

  test("a pod may have users of its own, who own its files and volumes and are nobody on the machine", async () => {
    const ids = [{ containerId: 0, hostId: 1_900_000_000, length: 65_536 }];
    const namespaces = { ...POD.namespaces, pid: "pod", users: { uids: ids, gids: ids } } as const;
    const without0 = ids.map((range) => ({ ...range, containerId: 1 }));
    for (const wrong of [without0, [...ids, ...without0]])
      await expect(run({ namespaces: { ...namespaces, users: { uids: wrong, gids: ids } } })).rejects.toThrow("one range of ids");
    const podId = await run({ namespaces });
    const volume = join(machine.base, "volume");
    mkdirSync(volume);
    chownSync(volume, 0, 2000);
    chmodSync(volume, 0o2775);
    const mounts = [{ hostPath: volume, containerPath: "/data", isReadOnly: false, propagation: "private", isIdMapped: true }] as const;
    const id = await start("id -u > /data/root; sleep 1000", { namespaces, mounts }, podId);
    expect(await output(id, "sh", "-c", "cat /proc/self/uid_map | tr -s ' '")).toBe("0 1900000000 65536");
    expect(await output(id, "sh", "-c", "ls -ldn /bin/busybox /data /dev/shm /etc/hostname | tr -s ' ' | cut -d ' ' -f 3,4")).toBe(
      "0 0\n0 2000\n0 0\n0 0",
    );
    const web = await start(
      "cd /tmp; id -u > mine; id -u > /data/web; ls -ln mine | tr -s ' ' | cut -d ' ' -f 3,4",
      {
        namespaces,
        mounts,
        security: { ...CONTAINER.security, runAsUser: 101, supplementalGroups: [2000] },
      },
      podId,
    );
    expect(await end(web)).toMatchObject({ exitCode: 0 });
    expect(await log(web)).toEqual(["stdout F 101 102"]);
    // On the machine, the volume's files have their owners there.
    expect(["root", "web"].map((name) => statSync(join(volume, name)).uid)).toEqual([0, 101]);
    // Other users of the machine cannot look into the pod.
    expect([statSync(`/run/trimast-pods/${id}`).mode & 0o777, statSync(`/run/trimast-pods/${id}`).uid]).toEqual([0o700, 1_900_000_000]);
    const processes = execFileSync("ps", ["-eo", "uid,args"], { encoding: "utf8" });
    expect(processes).toMatch(/1900000000 sleep 1000/);
    await machine.runtime.removePodSandbox(podId);
    expect(readFileSync("/proc/mounts", "utf8")).not.toMatch(`/run/trimast-pods/${podId}`);
    expect(existsSync(`/run/trimast-pods/${id}`)).toBe(false);
    rmSync(volume, { recursive: true });
  });

  test("a new process finds running containers as they are, and learns how others ended", async () => {
    const running = await start("echo 1 > /state; exec sleep 1000", { labels: { keep: "this" } });
    const ending = await start("sleep 0.2; exit 5");
    const before = await status(running);
    await machine.open();
    expect(await status(running)).toEqual(before);
    expect(await output(running, "cat", "/state")).toBe("1");
    expect(await end(ending)).toMatchObject({ exitCode: 5, reason: "Error" });
    expect(await machine.runtime.listContainers({ labels: { keep: "this" } })).toHaveLength(1);
    await machine.runtime.removeContainer(running);
  });

  test("a container ends with the code that it chose, or is killed when its time is over", async () => {
    const polite = await start("trap 'echo bye; exit 3' TERM; echo ready; while :; do sleep 0.1; done");
    const deaf = await start("trap '' TERM; echo ready; while :; do sleep 0.1; done");
    await until("both say that they are ready", async () => (await log(polite)).length + (await log(deaf)).length === 2);
    await machine.runtime.stopContainer(polite, 60);
    await machine.runtime.stopContainer(deaf, 1);
    expect(await status(polite)).toMatchObject({ state: "exited", exitCode: 3, reason: "Error" });
    expect(await log(polite)).toEqual(["stdout F ready", "stdout F bye"]);
    expect(await status(deaf)).toMatchObject({ exitCode: 137, reason: "Error" });
  });

  test("a program without root may take a low port and ping, and in the machine's network it has the machine's name", async () => {
    const security = { ...CONTAINER.security, runAsUser: 1_000 };
    const ask = "until wget -qO- http://127.0.0.1/a; do sleep 0.1; done; cat /proc/sys/net/ipv4/ping_group_range; kill $!";
    const own = await run({});
    const id = await start(`cd /tmp; echo hello > a; httpd -f -p 80 & ${ask}`, { security }, own);
    expect(await end(id)).toMatchObject({ exitCode: 0 });
    expect((await log(id)).slice(-2)).toEqual(["stdout F hello", "stdout F 0\t2147483647"]);
    const namespaces = { ...POD.namespaces, network: "node" } as const;
    const ofMachine = await run({ namespaces, hostname: "" });
    const named = await start('echo "$HOSTNAME $(cat /etc/hostname)"', { namespaces }, ofMachine);
    await end(named);
    expect(await log(named)).toEqual([`stdout F ${hostname()} ${hostname()}`]);
    for (const podId of [own, ofMachine]) await machine.runtime.removePodSandbox(podId);
  });

  test("a container that ends by a signal without a name gets it", async () => {
    const id = await start("trap 'exit 7' 37; echo ready; while :; do sleep 0.05; done", { stopSignal: "SIGRTMIN+3" });
    await until("it listens", async () => (await log(id)).includes("stdout F ready"));
    await machine.runtime.stopContainer(id, 30);
    expect(await status(id)).toMatchObject({ exitCode: 7 });
  });

  test("a command that does not exist is an error of the start", async () => {
    const id = await create("", { command: ["/none"] });
    await expect(machine.runtime.startContainer(id)).rejects.toThrow(/\/none.*no such file/);
    expect(await status(id)).toMatchObject({ state: "exited", exitCode: 128, reason: "StartError", startedMs: 0 });
  });

  test("a container that takes more memory than it may is OOMKilled", async () => {
    const resources = { ...CONTAINER.resources, memoryLimitBytes: 16 * 1024 * 1024, swapLimitBytes: 16 * 1024 * 1024 };
    const id = await start("head -c 100000000 /dev/zero | tail", { resources });
    expect(await end(id)).toMatchObject({ reason: "OOMKilled" });
  });

  test("a command in a container has its streams, its user and a time", async () => {
    const id = await start("exec sleep 1000", { security: { ...CONTAINER.security, runAsUser: 101 } });
    expect(await output(id, "id", "-u")).toBe("101");
    const possible = Number(execFileSync("sh", ["-c", "ulimit -Hn"], { encoding: "utf8" }));
    expect(Number(await output(id, "sh", "-c", "ulimit -n"))).toBe(Math.min(65_536, possible));
    expect(await machine.runtime.execSync(id, ["sh", "-c", "exit 9"], 0)).toMatchObject({ exitCode: 9 });
    await expect(machine.runtime.execSync(id, ["sleep", "2000"], 1)).rejects.toMatchObject({ code: "deadline" });
    await expect(machine.runtime.execSync(id, ["missing"], 0)).rejects.toThrow(/^failed to exec in container: .*missing/);
    expect(await output(id, "ps")).not.toContain("sleep 2000");
    const io = streams(Readable.from(["text"]));
    expect([await machine.runtime.exec(id, ["cat"], io), io.text()]).toEqual([0, "text"]);
    await machine.runtime.removeContainer(id);
  });

  const streams = (
    stdin?: Readable,
    tty = false,
  ): ProcessStreams & { readonly text: () => string; resize(width: number, height: number): void } => {
    const stdout = new PassThrough();
    const parts: Buffer[] = [];
    stdout.on("data", (part: Buffer) => parts.push(part));
    // As with a kubelet, a size that came before is told at once.
    let size = { width: 0, height: 0 };
    let tell = (_: typeof size): void => {};
    return {
      ...{ stdin, stdout, stderr: undefined, tty, signal: new AbortController().signal },
      onResize: (listener) => {
        tell = listener;
        if (size.width > 0) listener(size);
      },
      text: () => Buffer.concat(parts).toString(),
      resize: (width, height) => {
        size = { width, height };
        tell(size);
      },
    };
  };

  test("a command on a terminal sees one, with its size", async () => {
    const id = await start("exec sleep 1000");
    const stdin = new PassThrough();
    const io = streams(stdin, true);
    const code = machine.runtime.exec(id, ["sh", "-c", "while read line; do stty size; [ $line = end ] && exit 4; done"], io);
    io.resize(90, 30);
    await until("the terminal has its size", () => stdin.write("size\n") && io.text().includes("30 90"));
    stdin.write("end\n");
    expect(await code).toBe(4);
    await machine.runtime.removeContainer(id);
  });

  test("lines on a terminal begin at its left edge, from the first one on", async () => {
    const id = await start("exec sleep 1000");
    const texts = await Promise.all(
      Array.from({ length: 8 }, async () => {
        const io = streams(undefined, true);
        expect(await machine.runtime.exec(id, ["sh", "-c", "echo one; echo two; sleep 0.3; echo three"], io)).toBe(0);
        return io.text();
      }),
    );
    expect(texts).toEqual(Array(8).fill("one\r\ntwo\r\nthree\r\n"));
    await machine.runtime.removeContainer(id);
  });

  test("a shell keeps the lines of its terminal after each command", async () => {
    const id = await start("exec sleep 1000");
    const stdin = new PassThrough();
    const io = streams(stdin, true);
    const code = machine.runtime.exec(id, ["sh"], io);
    await until("the shell asks", () => io.text().includes("# "));
    stdin.write("echo one; echo two\n");
    await until("both lines are there", () => io.text().includes("one\r\ntwo\r\n"));
    stdin.write("stty -onlcr; stty onlcr; echo three; echo four; exit 3\n");
    expect(await code).toBe(3);
    expect(io.text()).toContain("one\r\ntwo\r\n");
    expect(io.text()).toContain("three\r\nfour\r\n");
    expect(io.text().replaceAll("\r\n", "")).not.toContain("\n");
    await machine.runtime.removeContainer(id);
  });

  test("a command that is not there is refused on a terminal too, and leaves nothing behind", async () => {
    const id = await start("exec sleep 1000");
    await expect(machine.runtime.exec(id, ["no-such-program"], streams(undefined, true))).rejects.toThrow(/no-such-program/);
    await machine.runtime.removeContainer(id);
  });

  test("a container that reads its input gets that of an attached client", async () => {
    const id = await start("while read line; do echo got $line; done; echo over", { stdin: true, stdinOnce: true });
    const stdin = new PassThrough();
    const io = streams(stdin);
    const left = machine.runtime.attach(id, io);
    stdin.write("one\n");
    await until("the container answers", () => io.text().includes("got one"));
    stdin.end();
    await left;
    expect(io.text()).toBe("got one\nover\n");
    expect(await end(id)).toMatchObject({ exitCode: 0 });
  });

  test("a client leaves at the end of its input if the container's stays open, and all of it arrives", async () => {
    const bytes = 1_000_000;
    const id = await start(`cd /tmp && head -c ${2 * bytes} | tee got && test $(wc -c < got) = ${2 * bytes}`, { stdin: true });
    for (const letter of "ab") await machine.runtime.attach(id, streams(new PassThrough().end(`${letter}\n`.repeat(bytes / 2))));
    expect(await end(id)).toMatchObject({ exitCode: 0 });
  });

  test("a port that is open on the pod's loopback alone can be forwarded", async () => {
    const id = await start("cd /tmp && echo hello > index.html && exec httpd -f -p 127.0.0.1:8081");
    const ask = async (port: number): Promise<string> => {
      const connection = await machine.runtime.portForward(pod, port);
      connection.write("GET /index.html HTTP/1.0\r\n\r\n");
      let answer = "";
      for await (const chunk of connection) answer += String(chunk);
      return answer;
    };
    expect(await until("the server answers", () => ask(8081))).toMatch(/^HTTP\/1.[01] 200 OK.*hello\n$/s);
    await expect(ask(9)).rejects.toThrow("Connection refused");
    await machine.runtime.removeContainer(id);
  });

  test("a port of the machine leads into the pod, from its loopback too, until the pod is gone", async () => {
    const ports = [{ protocol: "TCP", containerPort: 8080, hostPort: 9090, hostIp: "" }] as const;
    const podId = await run({ ports });
    await start("cd /tmp && echo hello > index.html && exec httpd -f -p 8080", {}, podId);
    const ask = (): string => machine.onNode(process.execPath, "-e", FETCH, "http://127.0.0.1:9090/index.html");
    expect(await until("the server answers", ask)).toBe("hello\n");
    await machine.runtime.removePodSandbox(podId);
    expect(ask).toThrow("ECONNREFUSED");
    expect(machine.onNode("nft", "list", "tables")).toBe("");
  });

  test("a pod whose namespaces are gone, as after a restart of the machine, is not ready", async () => {
    const podId = await run({});
    execFileSync("umount", [join(machine.base, "state/pods", podId, "namespaces/net")]);
    await machine.open();
    const ready = async (id: string): Promise<boolean> => (await machine.runtime.podSandboxStatus(id)).isReady;
    expect([await ready(podId), await ready(pod)]).toEqual([false, true]);
    await machine.runtime.removePodSandbox(podId);
  });

  test("containers that share a process namespace outlive each other, and are killed one by one", async () => {
    const shared = { ...POD.namespaces, pid: "pod" as const };
    const podId = await run({ namespaces: shared });
    const first = await start("sleep 1000 & sleep 1000", { namespaces: shared }, podId);
    const second = await start("exec sleep 2000", { namespaces: shared }, podId);
    expect((await output(second, "ps")).match(/sleep 1000$/gm)).toHaveLength(2);
    expect(await output(second, "ps")).toMatch(/ 1 root +\/pause/);
    await machine.runtime.stopContainer(first, 0);
    await until("the killed container's processes are gone", async () => !/sleep 1000$/m.test(await output(second, "ps")));
    expect((await status(second)).state).toBe("running");
    await machine.runtime.removePodSandbox(podId);
  });

  test("a log that was moved away goes on in a new file", async () => {
    const id = await start("trap 'exit 0' TERM; while :; do echo line; sleep 0.05; done");
    const { logPath } = await status(id);
    await until("the log exists", () => existsSync(logPath));
    renameSync(logPath, `${logPath}.1`);
    await machine.runtime.reopenContainerLog(id);
    expect(existsSync(logPath)).toBe(true);
    await until("the new log has lines", () => existsSync(logPath) && readFileSync(logPath).length > 0);
    await machine.runtime.removeContainer(id);
  });

  test("what is asked for twice is done once, and what is gone is no error", async () => {
    const id = await start("exec sleep 1000");
    await Promise.all([machine.runtime.stopContainer(id, 0), machine.runtime.stopContainer(id, 0)]);
    await expect(machine.runtime.startContainer(id)).rejects.toThrow("not in created state");
    for (let i = 0; i < 2; i++) await machine.runtime.removeContainer(id);
    await machine.runtime.stopContainer(id, 0);
    await expect(status(id)).rejects.toMatchObject({ code: "notFound" });
    await expect(create("true", { image: { requested: "none", ref: "none" } })).rejects.toMatchObject({ code: "notFound" });
  });

  // A shutdown is no call of CRI.
  if (!overSocket)
    test.each([
      ["the disk is full", (path: string) => symlinkSync("/dev/full", path), "fulfilled"],
      ["the shutdown breaks off", (path: string) => mkdirSync(path), "rejected"],
    ])("a container that exits with 0 at a shutdown has not succeeded, even if %s before that is saved", async (_, obstruct, outcome) => {
      const own = await run({});
      const id = await start("trap 'exit 0' TERM; touch /ready; sleep 1000 & wait", {}, own);
      await until("it handles the signal", async () => (await output(id, "ls", "/ready")) === "/ready");
      obstruct(join(machine.base, "state/containers", id, "container.json.new"));
      const [shutdown] = await Promise.allSettled([(machine.runtime as ContainerRuntime).shutDownPodSandbox(own, 60)]);
      expect([shutdown.status, readFileSync(join(machine.base, "state/exits", id), "utf8")]).toEqual([outcome, "0"]);
      await machine.open();
      expect(await status(id)).toMatchObject({ state: "exited", exitCode: 255, reason: "Unknown" });
    });

  test("nothing remains of removed pods", async () => {
    for (const { id } of await machine.runtime.listPodSandboxes()) await machine.runtime.removePodSandbox(id);
    await until("no mount and no process is left", () => machine.leftovers().length === 0);
    for (const name of ["pods", "containers", "exits", "sockets", "oci"])
      expect(readdirSync(join(machine.base, "state", name))).toEqual([]);
  });
});
