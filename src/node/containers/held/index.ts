export { type HeldNamespaces, hasLivePods, holdNamespaces, releaseNamespaces } from "./namespaces.ts";
export { pauseProgram } from "./pause-program.ts";
