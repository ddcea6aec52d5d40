export { openInBrowser } from "./browser.js";
export { rerunInNamespaces, runKubectl, runTrimastCommand } from "./foreground.js";
export { readFileOrStdin, readStandardInput, userFileExists } from "./input.js";
export { hideSecrets, isNamedEtcd, showAsEtcd } from "./process-title.js";
