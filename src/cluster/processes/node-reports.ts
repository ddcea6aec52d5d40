/** Annotations of a Node that `status` and `restart` read and write. */
export const NODE_ANNOTATIONS = {
  /** Only beside another container runtime. Trimast's own has the release as its version, which a rollback overwrites too. */
  release: "trimast.dev/release",
  /** A random id of the process, if a worker's service would start it again. */
  run: "trimast.dev/run",
  /** The run that is to end. The next one has another id, so a request acts once. */
  restart: "trimast.dev/restart",
} as const;

/** A worker's service sets this variable for its node, and ends when the node sends it a message. */
export const WORKER_VARIABLE = "TRIMAST_NODE_OF_WORKER";
