import { parseHostAndPort } from "../../lib/base/index.ts";
import { LOAD_BALANCER_DELAY_MS } from "../limits/index.ts";
import { isLoopback } from "./loopback.ts";
import type { ClusterSpec } from "./spec.ts";

/**
 * Returns the shutdown delay, or its default if the shared address may be a load balancer's. Only a master can rule that out, by finding
 * the address on its own machine.
 */
export function longestShutdownDelayMs({ shutdownDelayMs, front, holdFront }: ClusterSpec): number {
  if (shutdownDelayMs !== undefined) return shutdownDelayMs;
  const isHeldByMasters = front === undefined || holdFront === true || isLoopback(parseHostAndPort(front).host);
  return isHeldByMasters ? 0 : LOAD_BALANCER_DELAY_MS;
}
