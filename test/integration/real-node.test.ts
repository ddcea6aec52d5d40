// The commands of docs/nodes/joining.md under "Join a machine with a kubelet", with Kubernetes' own kubelet. TRIMAST_NODE_PROGRAMS: a folder with
// kubelet, kube-proxy, containerd and ctr.
import { type ChildProcess, execFileSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { Lan, missingForMachines } from "../kit/machines.ts";
import { lacks } from "../kit/needs.ts";
import { launchCommand, stopProcess } from "../kit/processes.ts";
import { until } from "../kit/until.ts";

const PROGRAMS = process.env["TRIMAST_NODE_PROGRAMS"] ?? "";
const hasPrograms = PROGRAMS !== "" && ["kubelet", "kube-proxy", "containerd"].every((p) => existsSync(join(PROGRAMS, p)));
const missing = hasPrograms ? missingForMachines() : "TRIMAST_NODE_PROGRAMS does not name a folder with kubelet, kube-proxy and containerd";

const ADDRESS = "10.78.0.1";
const NODE = "machine-1";
/** What machines for tests lack, and no control groups that would stay. */
const LACKING = "cgroupDriver: cgroupfs\nfailCgroupV1: false\nfailSwapOn: false\ncgroupsPerQOS: false\nenforceNodeAllocatable: []\n";
/** Shell blocks of the page, in order. */
const blocks = [...readFileSync(resolve(import.meta.dirname, "../../docs/nodes/joining.md"), "utf8").matchAll(/```sh\n([\s\S]*?)```/g)].map(
  ([, text]) => text as string,
);

describe.skipIf(lacks(missing))("a machine with Kubernetes' kubelet", () => {
  let directory = "";
  let lan: Lan;
  const services: ChildProcess[] = [];

  /** As typed, with this machine's addresses and programs. */
  const here = (command: string): string =>
    command
      .replaceAll("npx trimast", `${process.execPath} ${resolve(import.meta.dirname, "../../dist/trimast.js")}`)
      .replaceAll("192.0.2.10", ADDRESS)
      .replaceAll("/run/containerd/containerd.sock", join(directory, "c.sock"));
  const shell = (command: string) =>
    lan.run("node", ["sh", "-euc", `export PATH="${PROGRAMS}:$PATH"\n${here(command)}`], { cwd: directory });
  const service = (name: string, command: string): void => {
    const args = lan.inside("node", ["sh", "-c", `export PATH="${PROGRAMS}:$PATH"\nexec ${here(command)}`]);
    services.push(launchCommand(args, { cwd: directory, logFile: join(directory, `${name}.log`) }));
  };

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), "trimast-node-"));
    lan = new Lan(directory);
    lan.add("node", ADDRESS);
    mkdirSync(join(directory, "cni"));
    writeFileSync(
      join(directory, "cni", "10-test.conflist"),
      JSON.stringify({ cniVersion: "0.4.0", name: "test", plugins: [{ type: "loopback" }] }),
    );
    writeFileSync(
      join(directory, "containerd.toml"),
      `version = 3\nroot = "${directory}/root"\nstate = "${directory}/state"\n[grpc]\n  address = "${directory}/c.sock"
[plugins.'io.containerd.cri.v1.runtime'.cni]\n  conf_dir = "${directory}/cni"\n`,
    );
    service("containerd", `containerd -c ${directory}/containerd.toml`);
    await until("containerd answers", async () => existsSync(join(directory, "c.sock")));
  });
  afterAll(async () => {
    await shell("npx trimast down").catch(() => {});
    for (const child of services.reverse()) await stopProcess(child, "SIGTERM");
    await lan.close();
    // The kubelet mounts its folder onto itself, so that mounts in it are seen by pods.
    const mounts = readFileSync("/proc/mounts", "utf8")
      .split("\n")
      .map((line) => line.split(" ")[1] ?? "");
    for (const mount of mounts.filter((at) => at.startsWith(directory)).reverse()) execFileSync("umount", [mount]);
    rmSync(directory, { recursive: true, force: true });
  });

  test("joins with the commands of the page, and its kubelet answers through the API", async () => {
    const [masters = "", joining = "", proxyAccess = "", proxy = ""] = blocks;
    await shell(masters);
    const lines = joining.trimEnd().split("\n");
    const kubelet = lines.pop() ?? "";
    expect(kubelet).toMatch(/^kubelet /);
    await shell(lines.join("\n"));
    writeFileSync(join(directory, "kubelet.yaml"), LACKING, { flag: "a" });
    service("kubelet", `${kubelet} --hostname-override ${NODE} --node-ip ${ADDRESS} --root-dir ${directory}/kubelet`);
    const node = (path: string) => shell(`npx trimast kubectl get node ${NODE} -o 'jsonpath=${path}'`);
    await until("the node is ready", async () => (await node('{.status.conditions[?(@.type=="Ready")].status}')) === "True").catch(
      (error: Error) => {
        throw new Error(`${error.message}\n${lan.log("kubelet")}`);
      },
    );
    expect(await shell(`npx trimast kubectl get --raw /api/v1/nodes/${NODE}/proxy/healthz`)).toBe("ok");
    await shell(proxyAccess);
    service("kube-proxy", `${proxy.trim()} --proxy-mode nftables --conntrack-max-per-core 0 --hostname-override ${NODE}`);
    await until("services have rules", async () => (await shell("nft list tables")).includes("kube-proxy"));
    expect(readFileSync(join(directory, "kubelet.log"), "utf8")).not.toMatch(/forbidden/i);
  });
});
