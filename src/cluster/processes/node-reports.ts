/** Annotations of a Node that `status` and `restart` read and write. */
export const NODE_ANNOTATIONS = {
  /** This is set only with another container runtime. The built-in one reports the release as its version, which a rollback overwrites too. */
  release: "trimast.dev/release",
  /** A random ID of the node's process. It is set only if a worker's service would restart that process. */
  run: "trimast.dev/run",
  /** The ID of the process that is to exit. Its successor has another ID, so a request acts only once. */
  restart: "trimast.dev/restart",
} as const;

/** A worker's service sets this variable for its node, and ends when the node sends it a message. */
export const WORKER_VARIABLE = "TRIMAST_NODE_OF_WORKER";
