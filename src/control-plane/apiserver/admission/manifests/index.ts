export { ManifestDirectory } from "./directory.ts";
export type { ManifestFile, ManifestPlugin } from "./load.ts";
