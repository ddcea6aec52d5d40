import { execFile, execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { promisify } from "node:util";
import { PROGRAM, TestApi } from "../../kit/api.ts";
import { fillDisk } from "../../kit/small-disk.ts";
import { testImage } from "../../node/containers/machine.ts";
import { insistOn } from "../attack.ts";
import { filesIn } from "../disks/files.ts";
import { type Patient, type Sickness, SLOW_LINK_MS, type Subject } from "./subject.ts";

const NAMES = ["m1", "m2", "m3"];
const DISK_MEGABYTES = 256;
const CONTROLLERS_LEASE = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/kube-controller-manager";

/**
 * Starts three masters and two nodes, and injects faults through the CLI. When run as root, each master gets its own small disk.
 * Nodes with containers change the network of their process, so they need a namespace: see `isolated.ts`.
 */
export async function startOurs(nodes: "hollow" | "containers" = "hollow", program = PROGRAM): Promise<Subject> {
  const directory = mkdtempSync(join(tmpdir(), "trimast-sick-"));
  const mounted = NAMES.map((name) => join(directory, name)).filter(mountSmall);
  const remove = (): void => {
    for (const path of mounted.splice(0)) execFileSync("umount", ["-l", path]);
    rmSync(directory, { recursive: true, force: true, maxRetries: 10 });
  };
  const abandon = (): void => {
    execFileSync(process.execPath, [PROGRAM, "down", "--data-dir", directory], { stdio: "ignore" });
    remove();
  };
  const up = ["up", "--detach", "--no-context", "--ports", "auto", ...nodeFlags(nodes, directory), "--data-dir", directory];
  await promisify(execFile)(process.execPath, [program, ...up]).catch((error) => {
    remove();
    throw error;
  });
  process.once("exit", abandon);
  const api = TestApi.of(directory);
  const hasDisks = mounted.length === NAMES.length;
  let paused: string | undefined;
  return {
    name: nodes === "hollow" ? "trimast, hollow nodes" : "trimast, nodes with containers",
    kubeconfig: api.kubeconfig,
    stores: api.stores,
    hasLoops: true,
    apiAt: (member) => api.servers[member] as string,
    can: (sickness) => sickness !== "full disk" || hasDisks,
    loopsAt: async () => NAMES.indexOf(JSON.parse((await api.request("GET", CONTROLLERS_LEASE)).text).spec.holderIdentity),
    sicken: async (sickness, patient) => {
      paused = sickness === "paused" ? NAMES[patient.sick] : undefined;
      await sicken(api, sickness, patient);
    },
    heal: async () => {
      for (const name of NAMES) rmSync(join(directory, name, "filler"), { force: true });
      if (paused !== undefined) await insistOn(api, "resume", paused);
      await insistOn(api, "heal");
      await insistOn(api, "start", "--all");
    },
    stop: async () => {
      process.removeListener("exit", abandon);
      abandon();
    },
  };
}

function nodeFlags(nodes: "hollow" | "containers", directory: string): readonly string[] {
  if (nodes === "hollow") return ["--nodes", "2"];
  const archive = join(directory, "image.tar");
  writeFileSync(archive, testImage());
  return ["--runtime", "containers", "--container-nodes", "2", "--images", archive];
}

async function sicken(api: TestApi, sickness: Sickness, patient: Patient): Promise<unknown> {
  const [name = "", partner = "", healthy = ""] = [patient.sick, patient.partner, patient.healthy].map((at) => NAMES[at]);
  switch (sickness) {
    case "cut off":
      return api.trimast("partition", name);
    case "one link":
      return api.trimast("cut", name, partner);
    case "one way":
      return Promise.all([partner, healthy].map((to) => api.trimast("cut", name, to, "--one-way")));
    case "paused":
      return api.trimast("pause", name);
    case "slow link":
      return api.trimast("slow", name, `${SLOW_LINK_MS}ms`);
    case "hanging disk":
      return api.trimast("disk", name, "--hang");
    case "full disk":
      return fillDisk(join(api.directory, name, "filler"));
    case "damaged state":
      await api.trimast("kill", name);
      damageState(join(api.directory, name, "backend"));
      return api.trimast("start", name);
  }
}

/** A running master may not read a damaged block for days, so the damage is where a start finds it. */
function damageState(backend: string): void {
  const manifest = filesIn(backend).find((name) => name.includes("MANIFEST") && statSync(join(backend, name)).size > 0) as string;
  writeFileSync(join(backend, manifest), readFileSync(join(backend, manifest)).fill(0xff, 0, 4));
}

function mountSmall(path: string): boolean {
  if (process.platform !== "linux" || process.getuid?.() !== 0) return false;
  mkdirSync(path);
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", `size=${DISK_MEGABYTES}m,mode=700`, "trimast-test", path], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}
