/** The mask that the kubelet and containerd run with. */
const NODE_UMASK = 0o022;

/**
 * Call this before a process creates files for containers. With the umask of a hardened shell, a non-root container could not enter its
 * own `/`. Files that must stay private set their modes explicitly.
 */
export function useNodeUmask(): void {
  process.umask(NODE_UMASK);
}
