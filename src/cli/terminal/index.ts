export { openInBrowser } from "./browser.js";
