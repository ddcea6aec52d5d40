// This is the entry point of the cleanup process (bundled as keeper.js), a child process that owns the temporary
// cluster of `trimast run` and `trimast try` and removes it when its parent exits. The file is in `cli` because it runs
// the commands `up` and `reset`.

import { resolveFix } from "../../cluster/settings/index.ts";
import { replaceNodeLookup } from "../../lib/host/lookup/index.ts";
import { runCleanupProcess, sendToParent } from "../../testing/keeper/index.ts";
import { toCliError } from "../errors.ts";
import type { Out } from "../out.ts";
import { PLAIN } from "../style.ts";
import type { TemporaryClusterFlags } from "./cleanup.ts";

const silent = (): void => {};
const out: Out = {
  style: PLAIN,
  errorStyle: PLAIN,
  isTty: false,
  print: silent,
  printData: silent,
  complain: (text) => sendToParent({ kind: "output", text }),
};

function reportFailure(error: unknown): void {
  const { code, message, fix } = toCliError(error);
  // The suggested fix can depend on the kind of cluster. The kind "run" stands for a temporary test cluster.
  sendToParent({ kind: "failed", failure: { code, message, fix: resolveFix(fix, "run") } });
}

replaceNodeLookup();
runCleanupProcess<TemporaryClusterFlags>({
  up: async ({ keepPorts, ...flags }, dataDir, signal) => {
    // `context: false` keeps the temporary cluster out of the user's kubeconfig.
    const upFlags = { ...flags, dataDir, ...(!keepPorts && { ports: "auto" }), context: false, json: true, isForTests: true };
    // `up` calls its `joined` callback as soon as the masters are serving. `nodes` resolves later, when the nodes have joined.
    const onNodesJoining = (nodes: Promise<void>): void => void nodes.then(() => sendToParent({ kind: "ready" }), reportFailure);
    await (await import("../up/up.ts")).up(upFlags, out, { signal, joined: onNodesJoining }).catch(reportFailure);
  },
  reset: async (dataDir) => (await import("../verbs/lifecycle.ts")).reset({ dataDir, yes: true }, out),
});
