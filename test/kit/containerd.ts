import { execFile, execFileSync, spawn } from "node:child_process";
import { createHash } from "node:crypto";
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";
import { promisify } from "node:util";
import { missingProgram, missingRoot } from "./missing.ts";
import { until } from "./until.ts";

const run = promisify(execFile);
export const IMAGE = "test.local/busybox:1";

/** undefined: there is all that a containerd of our own needs; otherwise what is missing. */
export function containerdLacks(): string | undefined {
  return missingRoot() ?? missingProgram("containerd", "runc", "ctr", "busybox");
}

export interface Containerd {
  readonly socket: string;
  /** A folder of the test's own. */
  readonly root: string;
  /** Parent of its pods' control groups. */
  readonly cgroup: string;
  stop(): Promise<void>;
}

/** Where Debian has them: without them pods need the machine's network. */
const PLUGINS = "/usr/lib/cni";
export const hasNetworkPlugins = (): boolean => existsSync(join(PLUGINS, "ptp"));

/**
 * A containerd with folders and a socket of its own, and an image made from this machine's busybox. `inside`: gives the command line that runs a
 * command in another network.
 */
export async function startContainerd(
  inside: (command: readonly string[]) => readonly string[] = (command) => command,
): Promise<Containerd> {
  const root = mkdtempSync(join(tmpdir(), "containerd-"));
  const socket = join(root, "c.sock");
  const cgroup = `/${basename(root)}`;
  const config = join(root, "config.toml");
  writeFileSync(config, configText(root, socket));
  const [program = "", ...args] = inside(["containerd", "-c", config]);
  const daemon = spawn(program, args, { stdio: "ignore" });
  const ctr = (...args: readonly string[]) => run("ctr", ["-a", socket, "-n", "k8s.io", ...args]);
  await until("containerd answers", async () => existsSync(socket) && (await ctr("version")).stdout !== "");
  await ctr("images", "import", makeImage(root));
  return {
    socket,
    root,
    cgroup,
    stop: async () => {
      const ended = new Promise((resolve) => daemon.once("exit", resolve));
      daemon.kill("SIGTERM");
      await ended;
      removeCgroups(cgroup);
      rmSync(root, { recursive: true, force: true });
    },
  };
}

/** containerd removes the groups of its containers, but not their parents: one in each hierarchy, or one for all. */
function removeCgroups(cgroup: string): void {
  const hierarchies = ["", ...readdirSync("/sys/fs/cgroup")].map((name) => join("/sys/fs/cgroup", name, cgroup));
  for (const path of hierarchies) if (existsSync(path)) rmdirSync(path);
}

const configText = (root: string, socket: string): string => `version = 2
root = "${root}/root"
state = "${root}/state"
[grpc]
  address = "${socket}"
[plugins."io.containerd.internal.v1.opt"]
  path = "${root}/opt"
[plugins."io.containerd.grpc.v1.cri"]
  sandbox_image = "${IMAGE}"
  restrict_oom_score_adj = true
  [plugins."io.containerd.grpc.v1.cri".cni]
    conf_dir = "${root}/cni"
    bin_dir = "${PLUGINS}"
`;

/** An OCI archive of one layer. Without a command it sleeps, which is all that a sandbox has to do. */
function makeImage(root: string): string {
  const files = join(root, "files");
  const archive = join(root, "archive");
  mkdirSync(join(files, "bin"), { recursive: true });
  for (const folder of ["dev", "proc", "sys", "etc", "tmp"]) mkdirSync(join(files, folder));
  const busybox = execFileSync("which", ["busybox"], { encoding: "utf8" }).trim();
  copyFileSync(busybox, join(files, "bin/busybox"));
  chmodSync(join(files, "bin/busybox"), 0o755);
  for (const name of ["sh", "sleep", "cat", "echo"]) symlinkSync("busybox", join(files, "bin", name));
  mkdirSync(join(archive, "blobs/sha256"), { recursive: true });
  const layer = execFileSync("tar", ["-C", files, "-cf", "-", "."], { maxBuffer: 64 * 1024 * 1024 });
  const blob = (bytes: Uint8Array, mediaType: string) => {
    const hash = createHash("sha256").update(bytes).digest("hex");
    writeFileSync(join(archive, "blobs/sha256", hash), bytes);
    return { mediaType: `application/vnd.oci.image.${mediaType}`, digest: `sha256:${hash}`, size: bytes.length };
  };
  const json = (value: object): Uint8Array => Buffer.from(JSON.stringify(value));
  const layers = [blob(layer, "layer.v1.tar")];
  const architecture = process.arch === "x64" ? "amd64" : process.arch;
  const settings = { Env: ["PATH=/bin"], Entrypoint: ["/bin/sleep"], Cmd: ["1000000"] };
  const rootfs = { type: "layers", diff_ids: layers.map(({ digest }) => digest) };
  const config = blob(json({ architecture, os: "linux", config: settings, rootfs }), "config.v1+json");
  const manifest = blob(json({ schemaVersion: 2, config, layers }), "manifest.v1+json");
  const annotations = { "io.containerd.image.name": IMAGE };
  writeFileSync(join(archive, "oci-layout"), json({ imageLayoutVersion: "1.0.0" }));
  writeFileSync(join(archive, "index.json"), json({ schemaVersion: 2, manifests: [{ ...manifest, annotations }] }));
  const file = join(root, "image.tar");
  execFileSync("tar", ["-C", archive, "-cf", file, "."]);
  return file;
}
