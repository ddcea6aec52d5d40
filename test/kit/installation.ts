import { type ChildProcess, spawn } from "node:child_process";
import { cpSync, existsSync, mkdirSync, mkdtempSync, renameSync, rmSync, symlinkSync } from "node:fs";
import { join, resolve } from "node:path";
import { type ClusterFile, readClusterFile } from "../../src/cluster/directory/index.ts";
import { assertDefined } from "../../src/lib/base/index.ts";
import { Workshop } from "./command-line.ts";
import { outputOf } from "./commands.ts";
import { stopProcess } from "./processes.ts";
import { until } from "./until.ts";

const CHECKOUT = resolve(".");
const COMMAND_MS_MAX = 200_000;
/** Commands need none of these, and they are most of the package. */
const UNUSED = /\.map$|dist.(lib|commonjs|types|program.code)$/;

/** A package in a folder of its own, which a test replaces or deletes as `npm install` does, and one cluster that runs from it. */
export class Installation {
  readonly shop = new Workshop();
  readonly folder = this.shop.path("package");
  readonly program = join(this.folder, "dist/trimast.js");
  readonly dataDir = this.shop.path("d");
  readonly #children: ChildProcess[] = [];

  /** `root` is the folder of a built release. */
  install(root = CHECKOUT): void {
    this.uninstall();
    mkdirSync(this.folder, { recursive: true });
    for (const part of ["dist", "cluster-configs", "package.json"])
      cpSync(join(root, part), join(this.folder, part), { recursive: true, filter: (path) => !UNUSED.test(path) });
    mkdirSync(join(this.folder, "node_modules"));
    for (const name of ["@grpc", "jose", "level", "msgpackr", "protobufjs"]) {
      symlinkSync(join(CHECKOUT, "node_modules", name), join(this.folder, "node_modules", name));
    }
  }
  uninstall(): void {
    if (!existsSync(this.folder)) return;
    // As npm does, this moves the folder first. Processes could otherwise add compiled code to it during the deletion.
    const retired = join(mkdtempSync(this.shop.path("retired-")), "package");
    renameSync(this.folder, retired);
    rmSync(retired, { recursive: true, maxRetries: 5 });
  }

  get file(): ClusterFile {
    return assertDefined(readClusterFile(this.dataDir), "cluster.json");
  }

  /** Runs the installed command, and returns its output. */
  run(args: readonly string[], cwd = this.shop.directory): Promise<string> {
    const command = { program: this.program, args: [...args, "--data-dir", this.dataDir], env: { ...process.env, NO_COLOR: "1" } };
    return outputOf({ ...command, cwd, timeoutMs: COMMAND_MS_MAX, needsOwnProcess: true });
  }
  /** Runs the checkout's command, which works whatever is installed. */
  runFromCheckout(...args: readonly string[]): Promise<string> {
    return this.shop.done(...args, "--data-dir", this.dataDir);
  }

  /** Starts an installed command that keeps running, and waits until `isReady` holds for its output. */
  async serve(args: readonly string[], isReady: (output: string) => unknown, cwd = this.shop.directory): Promise<ChildProcess> {
    const child = spawn(process.execPath, [this.program, ...args, "--data-dir", this.dataDir], { cwd, stdio: ["ignore", "pipe", "pipe"] });
    this.#children.push(child);
    let output = "";
    for (const stream of [child.stdout, child.stderr])
      stream.setEncoding("utf8").on("data", (text: string) => {
        output += text;
      });
    await until(`trimast ${args[0]} is ready`, () => isReady(output));
    return child;
  }

  async close(): Promise<void> {
    await this.shop.run(["down", "--data-dir", this.dataDir]);
    await Promise.all(this.#children.map((child) => stopProcess(child)));
    await this.shop.close();
  }
}
