import type { NodeNetwork } from "../network/index.ts";

const SYSCTL_PATH = "/proc/sys/net/netfilter/nf_conntrack_tcp_timeout_close_wait";
/** kube-proxy sets the same value. */
const CLOSE_WAIT_SECONDS = 3_600;

/**
 * Raises conntrack's CLOSE_WAIT timeout, unless it is already higher. By default the kernel forgets an idle half-closed
 * connection after a minute, including its address translation, so a later response is lost.
 */
export async function raiseCloseWaitTimeout(network: NodeNetwork): Promise<void> {
  const { stdout } = await network.run(["cat", SYSCTL_PATH]);
  if (Number(stdout) < CLOSE_WAIT_SECONDS) await network.run(["tee", SYSCTL_PATH], { input: `${CLOSE_WAIT_SECONDS}\n` });
}
