// Runs two replicas of an unchanged kube-scheduler under the manual's command for CI. It needs kube-scheduler and kubectl.
import { resolve } from "node:path";
import { runInFolder, withFolder } from "../services.ts";
import type { BugsOptions } from "./run.ts";

const PROGRAMS = `PATH="$PATH:${resolve(".clients/control-plane/bin")}:${resolve(".clients/1.37")}";`;
const NODE = {
  apiVersion: "v1",
  kind: "Node",
  metadata: { name: "empty" },
  status: { capacity: { pods: "1000" }, allocatable: { pods: "1000" } },
};
const POD = {
  apiVersion: "v1",
  kind: "Pod",
  metadata: { generateName: "check-" },
  spec: { containers: [{ name: "main", image: "none" }], tolerations: [{ operator: "Exists" }] },
};
const create = (object: object): string => `echo '${JSON.stringify(object)}' | kubectl create --validate=false -o name -f -`;
/** The cluster has no scheduler of its own, so only a replica can have bound a new pod. */
const CHECK = `pod=$(${create(POD)}) && kubectl wait --for=condition=PodScheduled --timeout=10s "$pod"`;
const SCHEDULER = 'exec kube-scheduler --kubeconfig "$KUBECONFIG" --secure-port 0 2>>"$PLAY_FOLDER/replica-$TRIMAST_REPLICA.log"';

export function runScheduler({ seed, faults, folder: keptIn, signal, progress }: BugsOptions) {
  const args = [
    ...["--roles", "store,apiserver", "--chaos", `${seed}`, "--faults", faults, "--until-covered", "--max-wait", "60s", "--replicas", "2"],
    ...["--setup", `${PROGRAMS} ${create(NODE)} && kubectl create serviceaccount default`, "--check", `${PROGRAMS} ${CHECK}`],
    ...["--", "sh", "-c", `${PROGRAMS} ${SCHEDULER}`],
  ];
  return withFolder(keptIn, "kube-scheduler", async (folder) => {
    const { report, json } = await runInFolder(args, { folder, signal, progress });
    return { text: report, wrong: json.exitCode === 0 ? [] : [`the run of kube-scheduler exited with ${json.exitCode}`] };
  });
}
