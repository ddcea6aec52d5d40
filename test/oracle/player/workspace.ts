// The temporary directory in which a scenario's commands run, with a fixed environment.
import { spawn } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, join } from "node:path";
import { SHELL_MS_MAX } from "./limits.ts";

/** The API that scenarios are played against, and its client program: a path, or a name on the PATH. */
export type Target =
  | { readonly kind: "kubernetes"; readonly kubeconfig: string; readonly client: string }
  | { readonly kind: "etcd"; readonly endpoint: string; readonly client: string };

export interface ShellResult {
  readonly stdout: string;
  readonly stderr: string;
  readonly exit: number | string;
}

function findProgram(name: string): string {
  const candidates = name.includes("/") ? [name] : (process.env["PATH"] ?? "").split(delimiter).map((folder) => join(folder, name));
  const path = candidates.find((candidate) => existsSync(candidate));
  if (path === undefined) throw new Error(`${name} is not installed`);
  return realpathSync(path);
}

export class Workspace {
  readonly directory: string;
  /** Captured values. Commands get them as environment variables. */
  readonly variables = new Map<string, string>();
  readonly #env: Readonly<Record<string, string>>;

  constructor(target: Target) {
    const client = findProgram(target.client);
    this.directory = mkdtempSync(join(tmpdir(), "oracle-"));
    const [bin, kubeconfig] = [join(this.directory, ".bin"), join(this.directory, ".kubeconfig")];
    mkdirSync(bin);
    symlinkSync(client, join(bin, target.kind === "etcd" ? "etcdctl" : "kubectl"));
    // The kubeconfig is copied because scenarios modify it.
    if (target.kind === "kubernetes") copyFileSync(target.kubeconfig, kubeconfig);
    const access =
      target.kind === "etcd"
        ? { ETCDCTL_API: "3", ETCDCTL_ENDPOINTS: target.endpoint.replace(/^http:\/\//, "") }
        : { KUBECONFIG: kubeconfig };
    const places = { PATH: `${bin}:${process.env["PATH"]}`, HOME: this.directory, KUBECACHEDIR: join(this.directory, ".cache") };
    // By default, kubectl spends much of its start on collecting garbage and on idle threads.
    this.#env = { ...places, ...access, GOGC: "off", GOMAXPROCS: "1", TERM: "dumb", LC_ALL: "C", TZ: "UTC" };
  }

  /** Replaces `${NAME}` by a captured value. Unknown names stay. */
  expand(text: string): string {
    return text.replace(/\$\{(\w+)\}/g, (reference, name: string) => this.variables.get(name) ?? reference);
  }

  run(command: string, stdin = ""): Promise<ShellResult> {
    const child = spawn("bash", ["-c", command], { cwd: this.directory, env: { ...this.#env, ...Object.fromEntries(this.variables) } });
    const timer = setTimeout(() => child.kill("SIGKILL"), SHELL_MS_MAX);
    const output = { stdout: "", stderr: "" };
    for (const stream of ["stdout", "stderr"] as const)
      child[stream].setEncoding("utf8").on("data", (chunk: string) => {
        output[stream] += chunk;
      });
    // Ignore EPIPE: a command may exit without reading its input.
    child.stdin.on("error", () => {});
    child.stdin.end(stdin);
    return new Promise<ShellResult>((done, fail) => {
      child.on("error", fail);
      child.on("close", (code, signal) => done({ ...output, exit: code ?? `killed by ${signal}` }));
    }).finally(() => clearTimeout(timer));
  }

  remove(): void {
    rmSync(this.directory, { recursive: true, force: true });
  }
}
