import { type Digest, isDigest, isRepository } from "../images/format/index.ts";

/** What a path of the distribution API names. */
export type Route =
  | { readonly kind: "base" | "catalog" }
  | { readonly kind: "tags" | "uploads"; readonly repository: string }
  /** `reference`: a tag or a digest. */
  | { readonly kind: "manifest"; readonly repository: string; readonly reference: string }
  | { readonly kind: "blob"; readonly repository: string; readonly digest: Digest }
  | { readonly kind: "upload"; readonly repository: string; readonly id: string }
  /** What this master has itself: for the other masters. */
  | { readonly kind: "copy"; readonly digest: Digest };

export const PREFIX = "/v2/";
const COPIES = "_copies";

/** undefined: no such page, or no name of a repository. */
export function parseRoute(path: string): Route | undefined {
  if (path === PREFIX || path === PREFIX.slice(0, -1)) return { kind: "base" };
  const segments = path.slice(PREFIX.length).split("/");
  const [first = "", second = ""] = segments;
  if (segments.length === 1) return first === "_catalog" ? { kind: "catalog" } : undefined;
  if (first === COPIES) return segments.length === 2 && isDigest(second) ? { kind: "copy", digest: second } : undefined;
  const [before = "", last = ""] = segments.slice(-2);
  const isUpload = segments.at(-3) === "blobs" && before === "uploads";
  const repository = segments.slice(0, isUpload ? -3 : -2).join("/");
  if (!isRepository(repository)) return undefined;
  if (isUpload) return last === "" ? { kind: "uploads", repository } : { kind: "upload", repository, id: last };
  // Some clients leave the last slash away.
  if (before === "blobs" && last === "uploads") return { kind: "uploads", repository };
  if (before === "blobs") return isDigest(last) ? { kind: "blob", repository, digest: last } : undefined;
  if (before === "manifests") return { kind: "manifest", repository, reference: last };
  return before === "tags" && last === "list" ? { kind: "tags", repository } : undefined;
}

export const copyPath = (digest: Digest): string => `${PREFIX}${COPIES}/${digest}`;
