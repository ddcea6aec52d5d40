export { openInBrowser } from "./browser.js";
export { rerunInNamespaces, runKubectl, runOwnCommand } from "./handover.js";
export { namedFileExists, readNamedInput, readStandardInput } from "./input.js";
export { hideSecrets } from "./process-title.js";
