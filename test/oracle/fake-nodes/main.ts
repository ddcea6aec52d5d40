// Runs the fake nodes until it is interrupted, for recording against Kubernetes.
import { FAKE_NODE_NAMES, startFakeNodes } from "./index.ts";

const [kubeconfig] = process.argv.slice(2);
if (kubeconfig === undefined) {
  console.error("usage: node test/oracle/fake-nodes/main.ts KUBECONFIG");
  process.exitCode = 2;
} else {
  await startFakeNodes(kubeconfig, console.error);
  console.error(`fake nodes: ${FAKE_NODE_NAMES.join(", ")}`);
}
