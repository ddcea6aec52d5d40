export { bytesOfArgument, isNamedEtcdctl, LOST_BYTES, LOST_BYTES_FIX, recoverArgumentBytes } from "./arguments.ts";
export { openInBrowser } from "./browser.ts";
export { rerunInNamespaces, runKubectl, runTrimastCommand } from "./foreground.ts";
export { readHiddenLine } from "./hidden-line.ts";
export { readSecretOrStdin, userFileExists } from "./input.ts";
export { hideSecrets, isNamedEtcd, showAsEtcd } from "./process-title.ts";
