import { startKubeApiserver } from "../beside/kubernetes.ts";
import { TestApi } from "../kit/api.ts";
import type { Missing } from "../kit/missing.ts";
import { type ApiFolder, LOOPS_FOLDER, missingForApi, NODE_FOLDER } from "./api.ts";
import { addFakeNodes } from "./loops.ts";
import { missingForNode, NodeSubject } from "./node.ts";

/** A fresh cluster that a folder's files are played against. */
export interface Subject {
  readonly kubeconfig: string;
  readonly inside?: (...command: readonly string[]) => readonly string[];
  stop(): Promise<void>;
}

export const missingForFolder = (folder: ApiFolder): Missing =>
  missingForApi(folder) ?? (folder === NODE_FOLDER ? missingForNode() : undefined);

export async function startSubject(folder: ApiFolder): Promise<Subject> {
  if (folder === NODE_FOLDER) return NodeSubject.start();
  if (folder !== LOOPS_FOLDER) return TestApi.start(1);
  return addFakeNodes(await TestApi.start(1, { loops: true }));
}

/** Starts Kubernetes' own programs from the folder `peers`, to record their responses. */
export async function startUpstreamSubject(folder: ApiFolder, peers: string): Promise<Subject> {
  if (folder !== LOOPS_FOLDER) return startKubeApiserver(peers);
  return addFakeNodes(await startKubeApiserver(peers, { hasControllers: true }));
}
