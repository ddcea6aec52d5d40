export { readSecretFile } from "./read-secret.js";
export { FileNotText, readText } from "./read-text.js";
