/**
 * A node process and the CLI communicate through these annotations on the Node object. `trimast status` reads the
 * node's release from them, and `trimast restart` uses them to restart the node process of a remote worker.
 */
export const NODE_ANNOTATIONS = {
  /**
   * The node's Trimast release. It is set only with an external container runtime, because the built-in runtime reports
   * the release as its own version.
   */
  release: "trimast.dev/release",
  /** A random ID of the node's process. It is set only if a worker's service would restart that process. */
  run: "trimast.dev/run",
  /**
   * `trimast restart` copies the `run` ID here to make that process exit. The next process has a new ID, so it ignores
   * the request.
   */
  restart: "trimast.dev/restart",
} as const;

/**
 * A worker's service sets this environment variable for its node process. The node may then send it an IPC message to
 * make it exit.
 */
export const WORKER_VARIABLE = "TRIMAST_NODE_OF_WORKER";
