import { execFileSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import { missingForNodeCluster, NodeCluster } from "../kit/node-cluster.ts";
import { makeImage, ociArchive } from "../node/images/image.ts";

export const missingForNode = missingForNodeCluster;

/** The images that the scenarios count on: Debian's static busybox with all that it can do. */
function busyboxImages(): readonly Buffer[] {
  const path = execFileSync("sh", ["-c", "command -v busybox"], { encoding: "utf8" }).trim();
  const names = execFileSync(path, ["--list"], { encoding: "utf8" }).trim().split("\n");
  const busybox = { path: "bin/busybox", text: readFileSync(path), mode: 0o755 };
  const links = names.filter((name) => name !== "busybox").map((name) => ({ path: `bin/${name}`, type: "2", link: "busybox" }));
  const users = { path: "etc/passwd", text: "root:x:0:0:root:/root:/bin/sh\nnobody:x:65534:65534:nobody:/home:/bin/false\n" };
  const groups = { path: "etc/group", text: "root:x:0:\nnobody:x:65534:\n" };
  const folders = [{ path: "tmp/", type: "5", mode: 0o1777 }];
  const image = makeImage({ layers: [[busybox, ...links, users, groups, ...folders]], config: { Cmd: ["sh"] } });
  return ["1.35", "latest"].map((tag) => ociArchive(image, `docker.io/library/busybox:${tag}`));
}

/** The answers were recorded where containers without a seccomp profile had none. */
const ONE_MASTER = readFileSync(resolve(import.meta.dirname, "../../cluster-configs/one-master.yaml"), "utf8");
const CONFIG = ONE_MASTER.replace("spec:\n", "spec:\n  seccompDefault: false\n");

/** A cluster with one node that runs containers, on a machine of its own. */
export class NodeSubject {
  readonly #cluster: NodeCluster;
  private constructor(cluster: NodeCluster) {
    this.#cluster = cluster;
  }
  static async start(): Promise<NodeSubject> {
    return new NodeSubject(await NodeCluster.start({ images: busyboxImages(), config: CONFIG }));
  }
  get kubeconfig(): string {
    return this.#cluster.kubeconfig;
  }
  readonly inside = (...command: readonly string[]): readonly string[] => this.#cluster.inside(...command);
  stop(): Promise<void> {
    return this.#cluster.stop();
  }
}
