import type { OciLimit } from "./types.ts";

/**
 * Servers that take the limit as they find it, such as Erlang's, Elasticsearch and nginx with many workers, need more than the usual 1024. Older programs
 * close or reserve every file that they may open, which takes minutes or gigabytes with a limit of a billion. Source: the nodes of Amazon's EKS.
 */
const SOFT_MAX = 65_536;
/** What a process may raise its own limit to. */
const HARD_MAX = 1_048_576;

/** How many files each process of a container may have open. `possible`: the most that this process can give. */
export const openFilesLimit = (possible: number): OciLimit => ({
  type: "RLIMIT_NOFILE",
  soft: Math.min(SOFT_MAX, possible),
  hard: Math.min(HARD_MAX, possible),
});
