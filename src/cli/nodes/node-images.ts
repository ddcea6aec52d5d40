import { userNamespaceArguments } from "../../node/containers/index.ts";
import type { NodeImages } from "../../node/images/service/index.ts";
import { findNodes, type LocalNode, type NodeLocation, needsUserNamespace, withImages } from "../../operations/images/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { dataDirOf } from "../resolve.ts";
import { rerunInNamespaces } from "../terminal/index.ts";

// Gives the `trimast image` commands access to the image stores of this machine's nodes. A rootless node's files belong
// to subordinate user IDs, so the command may have to run itself again inside a user namespace.

export interface NodeImagesFlags {
  readonly dataDir?: string;
  readonly rootDir?: string;
}
/** This environment variable is set when the command has re-executed itself inside the namespaces. */
const IN_NAMESPACE_VARIABLE = "TRIMAST_IMAGES_INSIDE";

export const resolveNodeLocation = ({ dataDir, rootDir }: NodeImagesFlags): NodeLocation =>
  rootDir === undefined ? { dataDir: dataDirOf(dataDir, process.env) } : { rootDir };

/** Runs `work` with the images of the first node found on this machine. A running node is preferred. */
export async function withNodeImages(flags: NodeImagesFlags, work: (images: NodeImages) => Promise<ExitCode>): Promise<ExitCode> {
  return runWithImages((await findNodes(resolveNodeLocation(flags))).slice(0, 1), ([images]) => work(images as NodeImages));
}

/** Runs `work` with the images of all nodes that the cluster has on this machine. */
export async function withEveryNode(flags: NodeImagesFlags, work: (nodes: readonly NodeImages[]) => Promise<ExitCode>): Promise<ExitCode> {
  return runWithImages(await findNodes(resolveNodeLocation(flags)), work);
}

async function runWithImages(nodes: readonly LocalNode[], work: (nodes: readonly NodeImages[]) => Promise<ExitCode>): Promise<ExitCode> {
  if (!needsUserNamespace(nodes) || process.env[IN_NAMESPACE_VARIABLE] !== undefined) return withImages(nodes, work);
  // Re-execute the command in the same kind of namespaces as a rootless node uses: a user namespace that maps the
  // user's subordinate IDs, and a mount namespace.
  const unshareArguments = [...(await userNamespaceArguments()), "--mount"];
  const code = await rerunInNamespaces(unshareArguments, { [IN_NAMESPACE_VARIABLE]: "1" });
  return (code ?? EXIT.failed) as ExitCode;
}
