export { PAGE_BYTES_MIN } from "./format.ts";
export { DatabaseDamaged, DatabaseReader, looksLikeDatabase, type PageSource } from "./reader.ts";
export { DatabaseWriter, fileBytes, type Layout } from "./writer.ts";
