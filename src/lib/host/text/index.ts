export { readSecretFile } from "./read-secret.ts";
export { FileNotText, readText } from "./read-text.ts";
