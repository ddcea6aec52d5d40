/** The mask that the kubelet and containerd run with. */
const NODE_UMASK = 0o022;

/**
 * Sets the umask of a Kubernetes node. Call this before creating files for containers: with a stricter inherited umask,
 * a non-root container could not access its own root directory. Files that must stay private set their modes
 * explicitly.
 */
export function useNodeUmask(): void {
  process.umask(NODE_UMASK);
}
