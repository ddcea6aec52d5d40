/** The release of Kubernetes whose API, nodes and messages these are; everything that names it reads it here. */
export const KUBERNETES_MAJOR = "1";
export const KUBERNETES_MINOR = "36";
export const KUBERNETES_RELEASE = `${KUBERNETES_MAJOR}.${KUBERNETES_MINOR}`;
/** Kubernetes stays compatible with the minor release before its own. */
export const MIN_COMPATIBILITY_MINOR = `${Number(KUBERNETES_MINOR) - 1}`;
/** As components report it. */
export const KUBERNETES_VERSION = `v${KUBERNETES_RELEASE}.0`;
