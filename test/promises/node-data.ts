// A node's directory as a release writes it: images, a volume with data, logs. It needs root, and stays within a network of its own.
import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { Lan, missingForMachines } from "../kit/machines.ts";
import { until } from "../kit/until.ts";
import { missingForContainers, testImage } from "../node/containers/machine.ts";

const ADDRESS = "10.79.1.1";
/** The node's name: volumes belong to it, so the machine has to have the same one later. */
const HOSTNAME = "kept-node";
const COMMAND_MS_MAX = 120_000;

export const missingForNode = (): string | undefined => missingForContainers() ?? missingForMachines();

/** What the pod `keeper` wrote into its claim. */
export const KEPT_FILE = { path: "/data/kept", text: "written by a pod\n" };

const claim = {
  ...{ apiVersion: "v1", kind: "PersistentVolumeClaim", metadata: { name: "kept" } },
  spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } },
};
const keeper = {
  ...{ apiVersion: "v1", kind: "Pod", metadata: { name: "keeper" } },
  spec: {
    terminationGracePeriodSeconds: 0,
    containers: [
      {
        ...{ name: "c", image: "test:1", imagePullPolicy: "Never" },
        command: [
          "sh",
          "-c",
          `[ -f ${KEPT_FILE.path} ] || echo '${KEPT_FILE.text.trim()}' > ${KEPT_FILE.path}; echo started; exec sleep 100000`,
        ],
        volumeMounts: [{ name: "data", mountPath: "/data" }],
      },
    ],
    volumes: [{ name: "data", persistentVolumeClaim: { claimName: "kept" } }],
  },
};

/** A machine of the recorded name, where a release runs with its data in `dataDir`. */
export class NodeMachine {
  readonly #root: string;
  readonly #dataDir: string;
  readonly #lan: Lan;
  constructor(root: string, dataDir: string) {
    this.#root = root;
    this.#dataDir = dataDir;
    this.#lan = new Lan(dataDir);
    this.#lan.add("kept", ADDRESS);
  }
  /** Its output; anything but success is an error. */
  async trimast(...args: readonly string[]): Promise<string> {
    const program = [process.execPath, join(this.#root, "dist/trimast.js"), ...args];
    const named = ["unshare", "--uts", "sh", "-c", 'hostname "$0" && exec "$@"', HOSTNAME, ...program];
    const [command = "", ...rest] = this.#lan.inside("kept", named);
    const env = { ...process.env, NO_COLOR: "1", TRIMAST_DATA_DIR: this.#dataDir };
    return (await promisify(execFile)(command, rest, { env, timeout: COMMAND_MS_MAX })).stdout;
  }
  kubectl(...args: readonly string[]): Promise<string> {
    return this.trimast("kubectl", ...args);
  }
  close(): Promise<void> {
    return this.#lan.close();
  }
}

/** Writes `dataDir`, and files that it needs beside it. */
export async function writeNode(root: string, dataDir: string): Promise<void> {
  mkdirSync(dataDir, { recursive: true });
  const [image, objects] = [`${dataDir}-image.tar`, `${dataDir}-objects.json`];
  writeFileSync(image, testImage());
  writeFileSync(objects, JSON.stringify({ apiVersion: "v1", kind: "List", items: [claim, keeper] }));
  const machine = new NodeMachine(root, dataDir);
  try {
    await machine.trimast("up", "--detach", "--masters", "1", "--nodes", "0", "--runtime", "containers", "--images", image);
    await until("there is an account for pods", () => machine.kubectl("get", "serviceaccount", "default").catch(() => false));
    await machine.kubectl("apply", "-f", objects);
    await machine.kubectl("wait", "--for=condition=Ready", "pod/keeper", "--timeout=60s");
    await until("the file is written", async () => (await readKept(machine)) === KEPT_FILE.text);
    await machine.trimast("down");
  } finally {
    await machine.close();
  }
}
export const readKept = (machine: NodeMachine): Promise<string | undefined> =>
  machine.kubectl("exec", "keeper", "--", "cat", KEPT_FILE.path).catch(() => undefined);
