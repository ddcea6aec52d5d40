import { mkdirSync } from "node:fs";
import { dirname } from "node:path";
import { ForeignFolder } from "../../lib/host/folders/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { ContainerRuntime } from "../../node/containers/index.ts";
import { serveCri } from "../../node/cri/server/index.ts";
import { OperationError } from "../base/index.ts";

export interface RuntimeOptions {
  readonly socket: string;
  readonly rootDir: string;
  readonly podCidr: string;
  /** These image archives are imported before the socket is opened. */
  readonly archives: readonly string[];
  readonly mirrors: readonly string[];
}

/**
 * Serves Trimast's built-in container runtime over CRI on a Unix socket, so that an upstream kubelet or crictl can use
 * it.
 */
export async function serveRuntime({ socket, rootDir, podCidr, archives, mirrors }: RuntimeOptions): Promise<{ close(): Promise<void> }> {
  const runtime = await ContainerRuntime.open({
    directory: rootDir,
    clock: createNodeClock(),
    pull: { mirrors: () => mirrors.map((url) => ({ url })) },
  }).catch((error: Error) => {
    if (error instanceof ForeignFolder)
      throw new OperationError("foreignFiles", error.message, { fix: "specify a directory that does not exist yet: --root-dir DIR" });
    throw new OperationError("startFailed", `runtime: ${error.message}`);
  });
  await runtime.setPodCidr(podCidr);
  for (const archive of archives)
    await runtime.images.importFile(archive).catch((error: Error) => {
      runtime.close();
      throw new OperationError("startFailed", `runtime: ${error.message}`, { fix: `check ${archive}, and the free space in ${rootDir}` });
    });
  mkdirSync(dirname(socket), { recursive: true });
  const server = await serveCri(runtime, socket);
  return {
    close: async () => {
      await server.close();
      runtime.close();
    },
  };
}
