import type { NodeNetwork } from "../network/index.js";

const FILE = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait";
/** Source: kube-proxy. */
const CLOSE_WAIT_SECONDS = 3_600;

/**
 * The kernel forgets a half-closed connection after a silent minute, and with it how its addresses are translated: an answer that comes later is lost.
 * An existing larger value is not lowered.
 */
export async function keepHalfClosed(network: NodeNetwork): Promise<void> {
  const { stdout } = await network.run(["cat", FILE]);
  if (Number(stdout) < CLOSE_WAIT_SECONDS) await network.run(["tee", FILE], { input: `${CLOSE_WAIT_SECONDS}\n` });
}
