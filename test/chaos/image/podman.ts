// Runs podman with a storage and a configuration of its own, so that the machine's containers and images are not touched.
import { execFile } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { until } from "../../kit/until.ts";

export const IMAGE = "trimast";
/** These options allow the least that a platform may: any user, no capabilities, and no writable place but the volume and /dev/shm. */
export const RESTRICTED = ["--user", "1234:5678", "--read-only", "--read-only-tmpfs=false", "--cap-drop", "ALL"];
const COMMAND_MS_MAX = 900_000;

export interface Result {
  /** It is -1 if the program did not run, or was killed. */
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}
interface CommandOptions {
  readonly cwd?: string;
  readonly env?: NodeJS.ProcessEnv;
}

export const attempt = ([program = "", ...args]: readonly string[], { cwd, env }: CommandOptions = {}): Promise<Result> =>
  new Promise((resolve) => {
    const options = { cwd, env: { ...process.env, ...env }, timeout: COMMAND_MS_MAX, maxBuffer: 2 ** 28 };
    execFile(program, args, options, (error, stdout, stderr) => {
      const failure = typeof error?.code === "number" ? error.code : -1;
      resolve({ code: error === null ? 0 : failure, stdout, stderr: failure === -1 ? (error?.message ?? stderr) : stderr });
    });
  });

export async function run(command: readonly string[], options?: CommandOptions): Promise<string> {
  const { code, stdout, stderr } = await attempt(command, options);
  if (code !== 0) throw new Error(`${command.join(" ")} exited with ${code}:\n${stdout.slice(-3_000)}${stderr.slice(-3_000)}`);
  return stdout.trim();
}

export const podman = (...args: readonly string[]): Promise<string> => run(["podman", ...args]);
export const inspect = (container: string, field: string): Promise<string> => podman("inspect", "--format", `{{.${field}}}`, container);

export async function logsOf(container: string): Promise<string> {
  const { stdout, stderr } = await attempt(["podman", "logs", container]);
  return stdout + stderr;
}

/** podman schedules health checks through systemd, which a test machine may lack, so this runs the image's check on demand. */
export const isHealthy = async (container: string): Promise<boolean> =>
  (await attempt(["podman", "healthcheck", "run", container])).code === 0;

export async function untilHealthy(container: string): Promise<void> {
  await until(`${container} is healthy`, () => isHealthy(container)).catch(async (error: Error) => {
    throw new Error(`${error.message}\n${await podman("inspect", "--format", "{{json .State.Health}}", container)}`);
  });
}

/** runc, cgroupfs and explicit limits also work on a machine without systemd, with hybrid cgroups and with low hard limits. */
export function configurePodman(folder: string): void {
  mkdirSync(join(folder, "networks"), { recursive: true });
  const files = {
    CONTAINERS_CONF: `[containers]
default_ulimits = ["nofile=4096:4096", "nproc=4096:4096"]
log_driver = "k8s-file"
[engine]
runtime = "runc"
cgroup_manager = "cgroupfs"
events_logger = "none"
pull_policy = "never"
lock_type = "file"
tmp_dir = "${folder}/libpod"
[network]
network_backend = "netavark"
network_config_dir = "${folder}/networks"
`,
    CONTAINERS_STORAGE_CONF: `[storage]\ndriver = "overlay"\ngraphroot = "${folder}/storage"\nrunroot = "${folder}/run"\n`,
  };
  for (const [variable, text] of Object.entries(files)) {
    const path = join(folder, variable);
    writeFileSync(path, text);
    process.env[variable] = path;
  }
}

export async function removeContainers(): Promise<void> {
  await attempt(["podman", "unpause", "--all"]);
  await podman("rm", "--all", "--force", "--volumes", "--time", "0");
  await podman("volume", "rm", "--all", "--force");
  await podman("network", "prune", "--force");
}
