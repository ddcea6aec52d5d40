import { REFRESH_MS, readValue, useJson } from "./read.ts";

/**
 * This label marks hollow nodes: simulated nodes, as in kubemark, which report their pods as running but start no
 * containers.
 */
export const HOLLOW_LABEL = "trimast.dev/hollow";
const FIRST_HOLLOW_NODE_PATH = `/api/v1/nodes?labelSelector=${HOLLOW_LABEL}%3Dtrue&limit=1`;

/** Marks simulated state so that it is not mistaken for real: on a hollow node, a pod whose command would fail is shown as ready. */
export const HollowNotice = ({ children }: { readonly children: string }) => (
  <p class="hollow">
    <b class="tag">hollow</b> {children}
  </p>
);

/** Shows the hollow notice for the whole cluster if it has hollow nodes. */
export function HollowClusterNotice() {
  const value = readValue(useJson<{ readonly items?: readonly unknown[] }>(FIRST_HOLLOW_NODE_PATH, { refreshMs: REFRESH_MS.costly })[0]);
  if ((value?.items?.length ?? 0) === 0) return null;
  return <HollowNotice>This cluster has hollow nodes. Pods on them run nothing, and their status is simulated.</HollowNotice>;
}
