export { bytesOfArgument, isNamedEtcdctl, recoverArgumentBytes } from "./arguments.js";
export { openInBrowser } from "./browser.js";
export { rerunInNamespaces, runKubectl, runTrimastCommand } from "./foreground.js";
export { readHiddenLine } from "./hidden-line.js";
export { readSecretOrStdin, userFileExists } from "./input.js";
export { hideSecrets, isNamedEtcd, showAsEtcd } from "./process-title.js";
