/**
 * Annotations on the Node object through which a node process and the CLI communicate. `trimast status` reads the
 * node's version from them, and `trimast restart` uses them to restart the node process on a remote worker.
 */
export const NODE_ANNOTATIONS = {
  /**
   * The node's Trimast version. It is set only with an external container runtime; the built-in runtime already reports
   * it as the runtime version.
   */
  version: "trimast.dev/release",
  /** A random ID of the running node process. It is set only on workers, where the system service restarts the process when it exits. */
  instanceId: "trimast.dev/run",
  /**
   * `trimast restart` copies the instance ID here to make that process exit. The next process has a new ID, so it ignores
   * the request.
   */
  restart: "trimast.dev/restart",
} as const;

/**
 * On a worker machine, the system service (`trimast serve`) spawns the node process with this environment variable set.
 * It tells the node process that it may send its parent a restart request over IPC. The service then exits, and the
 * service manager starts it again.
 */
export const WORKER_VARIABLE = "TRIMAST_NODE_OF_WORKER";
