export { openInBrowser } from "./browser.js";
export { rerunInNamespaces, runKubectl, runTrimastCommand } from "./handover.js";
export { namedFileExists, readFileOrStdin, readStandardInput } from "./input.js";
export { hideSecrets } from "./process-title.js";
