export { type BlobRecord, Catalog, type StoredManifest } from "./catalog.ts";
