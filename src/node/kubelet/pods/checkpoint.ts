import { mkdir } from "node:fs/promises";
import { join } from "node:path";
import { type CriCode, CriError } from "../../cri/api/index.ts";
import type { ContainerRef } from "../server/runtime.ts";
import type { NodeContext } from "./context.ts";

/** As Go prints codes of gRPC, which clients look for in the answer. */
const CODES: Readonly<Record<CriCode, string>> = {
  notFound: "NotFound",
  invalid: "InvalidArgument",
  alreadyExists: "AlreadyExists",
  deadline: "DeadlineExceeded",
  unavailable: "Unavailable",
  unimplemented: "Unimplemented",
  unknown: "Unknown",
};

/** Writes what a container is at this moment into an archive, whose path it resolves with. The container goes on. */
export async function checkpointContainer(
  { cri, root, clock }: NodeContext,
  { namespace, pod, container }: ContainerRef,
  { id, timeoutSeconds }: { readonly id: string | undefined; readonly timeoutSeconds: number },
): Promise<string> {
  if (id === undefined) throw new Error(`container ${container} not found`);
  if (timeoutSeconds < 0) throw new Error("CheckpointContainer requires the timeout value to be > 0");
  const folder = join(root, "checkpoints");
  const time = new Date(clock.wallMs()).toISOString().replace(/\.\d+Z$/, "Z");
  const path = join(folder, `checkpoint-${pod}_${namespace}-${container}-${time}.tar`);
  try {
    if (cri.checkpointContainer === undefined) throw new CriError("unimplemented", "method CheckpointContainer not implemented");
    // It holds all of the container's memory.
    await mkdir(folder, { recursive: true, mode: 0o700 });
    await cri.checkpointContainer(id, path, timeoutSeconds);
    return path;
  } catch (error) {
    if (error instanceof CriError) throw new Error(`rpc error: code = ${CODES[error.code]} desc = ${error.message}`, { cause: error });
    throw error;
  }
}
