import { execFileSync } from "node:child_process";
import { accessSync, constants, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { ContainerRuntime } from "../../../src/node/containers/index.ts";
import type { CriApi } from "../../../src/node/cri/api/index.ts";
import { RemoteCri } from "../../../src/node/cri/client/index.ts";
import { type CriServer, serveCri } from "../../../src/node/cri/server/index.ts";
import { missingRoot, notInstalled } from "../../kit/missing.ts";
import { makeImage, ociArchive, type TestImage } from "../images/image.ts";
import type { Entry } from "../images/tar.ts";

const DIRECTORIES = ["/usr/bin", "/usr/sbin", "/bin", "/sbin"];
const find = (name: string): string | undefined =>
  DIRECTORIES.map((directory) => join(directory, name)).find((path) => {
    try {
      accessSync(path, constants.X_OK);
      return true;
    } catch {
      return false;
    }
  });

/** What is not installed, of all that containers need. */
export function missingPrograms(): string | undefined {
  const missing = ["runc", "conmon", "busybox", "ip", "nft", "unshare"].find((name) => find(name) === undefined);
  return missing && notInstalled(missing);
}
/** Why no container can run here; undefined if they can. */
export const missingForContainers = (): string | undefined => missingRoot() ?? missingPrograms();

const APPLETS = "sh cat echo sleep id ps httpd wget ip hostname kill touch mkdir mount ls dd head tail yes stty nc".split(" ");
/** Debian's static busybox. */
export function busyboxImage({
  volumes = ["/tmp", "/var/lib/store"],
  entries = [] as readonly Entry[],
  config: more = {},
} = {}): TestImage {
  const busybox = { path: "bin/busybox", text: readFileSync(find("busybox") as string), mode: 0o755 };
  const links = APPLETS.map((name) => ({ path: `bin/${name}`, type: "2", link: "busybox" }));
  const users = { path: "etc/passwd", text: "root:x:0:0::/:/bin/sh\nweb:x:101:102::/:/bin/sh\n" };
  // As packages bring them that were made on a machine with many users.
  const foreign = { path: "etc/foreign", text: "", uid: 197_609, gid: 197_121 };
  const config = { Volumes: Object.fromEntries(volumes.map((path) => [path, {}])), ...more };
  return makeImage({ layers: [[busybox, ...links, users, foreign, { path: "tmp/", type: "5", mode: 0o1777 }, ...entries]], config });
}
/** An archive of `test:1`. */
export const testImage = (): Buffer => ociArchive(busyboxImage(), "test:1");

/** A runtime in a directory and a network of its own. Its image is `test:1`. */
export class TestMachine {
  readonly base = mkdtempSync(join(tmpdir(), "trimast-containers-"));
  readonly network = join(this.base, "node-network");
  /** In this process, or as other programs see it. */
  runtime!: CriApi;
  #own: ContainerRuntime | undefined;
  #remote: { readonly server: CriServer; readonly client: RemoteCri } | undefined;
  readonly #overSocket: boolean;
  readonly #program: string | undefined;
  private constructor(overSocket: boolean, program: string | undefined) {
    this.#overSocket = overSocket;
    this.#program = program;
  }

  /** `program` is the path of a program that replaces `runc`. */
  static async start({ overSocket = false, program }: { overSocket?: boolean; program?: string } = {}): Promise<TestMachine> {
    const machine = new TestMachine(overSocket, program);
    writeFileSync(machine.network, "");
    execFileSync("unshare", [`--net=${machine.network}`, "ip", "link", "set", "lo", "up"]);
    await machine.open();
    await machine.importImage(testImage());
    return machine;
  }
  async importImage(archive: Buffer): Promise<void> {
    writeFileSync(join(this.base, "image.tar"), archive);
    await this.#own?.images.importFile(join(this.base, "image.tar"));
  }
  /** As a new process would: nothing is taken over in memory. */
  async open(): Promise<void> {
    await this.#close();
    this.#own = await ContainerRuntime.open({
      directory: join(this.base, "state"),
      clock: createNodeClock(),
      nodeNetwork: this.network,
      cdiFolders: [join(this.base, "cdi")],
      ...(this.#program === undefined ? {} : { program: this.#program }),
    });
    this.runtime = this.#own;
    if (this.#overSocket) {
      const socket = join(this.base, "cri.sock");
      this.#remote = { server: await serveCri(this.#own, socket), client: new RemoteCri(socket) };
      this.runtime = this.#remote.client;
    }
    await this.runtime.setPodCidr("10.99.0.0/24");
  }
  async #close(): Promise<void> {
    this.#remote?.client.close();
    await this.#remote?.server.close();
    this.#own?.close();
  }
  async stop(): Promise<void> {
    for (const pod of await this.runtime.listPodSandboxes()) await this.runtime.removePodSandbox(pod.id);
    await this.#close();
    execFileSync("umount", [this.network]);
    rmSync(this.base, { recursive: true });
  }
  /** Runs a program in the network that counts as the machine's. */
  onNode(...command: readonly string[]): string {
    return execFileSync("nsenter", [`--net=${this.network}`, ...command], { encoding: "utf8", stdio: "pipe" });
  }
  /** Mounts and processes that name this machine's directory. */
  leftovers(): readonly string[] {
    const lines = [readFileSync("/proc/self/mounts", "utf8"), execFileSync("ps", ["-eo", "args"], { encoding: "utf8" })]
      .join("\n")
      .split("\n");
    return lines.filter((line) => line.includes(join(this.base, "state")));
  }
}
