import { RaftObserver } from "../../cluster/members/index.ts";
import type { RaftReport } from "../../store/raft/story/index.ts";
import { observeWholeCluster, requireClusterFile } from "./view.ts";

/** Returns a function that reads the Raft logs' ends and events of all masters, including those on other machines. */
export function openRaftReports(dataDir: string): () => Promise<RaftReport> {
  const observer = new RaftObserver(dataDir, {
    // gRPC is loaded only if there is a member on another machine.
    fetchRemote: async (url) => (await import("./remote/index.ts")).fetchRaftReport(dataDir, requireClusterFile(dataDir), url),
  });
  return async () => observer.read(await observeWholeCluster(dataDir));
}
