import { chmod, mkdir, readFile, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { identify, type ProcessRef } from "../../lib/host/process/index.ts";
import { CriError } from "../cri/api/index.ts";
import { pauseProgram } from "./held/index.ts";
import { mappingsOf, type OciConfig, type OciUsers, userNamespace } from "./oci/index.ts";
import { type OciProgram, writeConfig } from "./oci-program.ts";
import { mountMapped } from "./user-namespaces.ts";

/** The runtime program's name for a pod's process 1. */
export const pauseName = (podId: string): string => `${podId}-pause`;

export interface PausedPod {
  readonly podId: string;
  readonly directory: string;
  /** undefined: this process may not make cgroups. */
  readonly cgroupPath: string | undefined;
  /** User mappings of a pod with a user namespace. */
  readonly users?: OciUsers;
}

/** Starts process 1 of a process namespace that the pod's containers share. It needs no supervisor: it never ends by itself. */
export async function startPause(program: OciProgram, pod: PausedPod): Promise<ProcessRef> {
  const executable = pauseProgram();
  if (executable === undefined) throw new CriError("unimplemented", `pods cannot share a process namespace on ${process.arch}`);
  const bundle = join(pod.directory, "pause");
  const root = join(bundle, "root");
  await mkdir(root, { recursive: true });
  await writeFile(join(root, "pause"), executable);
  await chmod(join(root, "pause"), 0o555);
  const [seen = root] = pod.users === undefined ? [] : await mountMapped(pod.users, pod.podId, [root]);
  await writeConfig(join(bundle, "config.json"), pauseConfig(seen, pod));
  await program.runDetached(pauseName(pod.podId), bundle, join(bundle, "pid"));
  const started = identify(Number(await readFile(join(bundle, "pid"), "utf8")));
  if (started === undefined) throw new CriError("unknown", "the first process of the pod ended at once");
  return started;
}

/** Nothing in it can be used by the containers that see it: no capabilities, an empty root, no network. */
function pauseConfig(root: string, { cgroupPath, users }: PausedPod): OciConfig {
  const none: readonly string[] = [];
  return {
    ociVersion: "1.0.2",
    process: {
      terminal: false,
      user: { uid: 0, gid: 0, additionalGids: [] },
      args: ["/pause"],
      env: [],
      cwd: "/",
      capabilities: { bounding: none, effective: none, permitted: none },
      noNewPrivileges: true,
    },
    root: { path: root, readonly: true },
    mounts: [{ destination: "/proc", type: "proc", source: "proc", options: ["nosuid", "noexec", "nodev"] }],
    linux: {
      ...(cgroupPath === undefined ? {} : { cgroupsPath: cgroupPath }),
      ...mappingsOf(users),
      namespaces: [...userNamespace(users), { type: "pid" }, { type: "mount" }, { type: "ipc" }, { type: "network" }, { type: "uts" }],
      devices: [],
      sysctl: {},
      maskedPaths: [],
      readonlyPaths: [],
      rootfsPropagation: "private",
    },
  };
}
