export { openInBrowser } from "./browser.js";
export { rerunInNamespaces, runKubectl, runTrimastCommand } from "./handover.js";
export { readFileOrStdin, readStandardInput, userFileExists } from "./input.js";
export { hideSecrets } from "./process-title.js";
