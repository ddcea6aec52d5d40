/** The mask that the kubelet and containerd run with. */
const NODE_UMASK = 0o022;

/**
 * Call this before a process creates files for containers. With the mask of a hardened shell, a container that is not root could not
 * enter its own `/`. Files that must stay private name their modes.
 */
export function useNodeUmask(): void {
  process.umask(NODE_UMASK);
}
