export { type HeldNamespaces, hasLivePods, holdNamespaces, releaseNamespaces } from "./namespaces.js";
export { pauseProgram } from "./pause-program.js";
