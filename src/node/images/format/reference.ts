import { ImageFormatError } from "./error.ts";

/** A digest in its usual form. Other algorithms than SHA-256 are not in use. */
export type Digest = `sha256:${string}`;
const DIGEST = /^sha256:[0-9a-f]{64}$/;
export const isDigest = (text: string): text is Digest => DIGEST.test(text);
export const hexOf = (digest: Digest): string => digest.slice("sha256:".length);

/** Where an image is: `docker.io/library/busybox:1.36`, complete. */
export interface Reference {
  readonly registry: string;
  readonly repository: string;
  /** Undefined only if there is a digest. */
  readonly tag: string | undefined;
  readonly digest: Digest | undefined;
}

export const DEFAULT_REGISTRY = "docker.io";
const NAME_CHARS_MAX = 255;
const REGISTRY = /^(?:[a-zA-Z0-9][a-zA-Z0-9.-]*|\[[0-9a-fA-F:]+\])(?::[0-9]{1,5})?$/;
const PART = /^[a-z0-9]+(?:(?:\.|_|__|-+)[a-z0-9]+)*$/;
const TAG = /^\w[\w.-]{0,127}$/;

export const isRepository = (name: string): boolean => name.length <= NAME_CHARS_MAX && name.split("/").every((part) => PART.test(part));
export const isRegistry = (name: string): boolean => REGISTRY.test(name);
export const isTag = (text: string): boolean => TAG.test(text);

/** Reads what a user wrote, with the defaults of Docker: `busybox` is `docker.io/library/busybox:latest`. */
export function parseReference(text: string): Reference {
  const [named, digest] = splitOnce(text, "@");
  if (digest !== undefined && !isDigest(digest)) throw invalid(text);
  const colon = named.lastIndexOf(":");
  const hasTag = colon > named.lastIndexOf("/");
  const tag = hasTag ? named.slice(colon + 1) : undefined;
  if (tag !== undefined && !TAG.test(tag)) throw invalid(text);
  const { registry, repository } = splitRegistry(hasTag ? named.slice(0, colon) : named);
  if (!isRepository(repository) || !REGISTRY.test(registry)) throw invalid(text);
  return { registry, repository, tag: tag ?? (digest === undefined ? "latest" : undefined), digest };
}

/** `registry/repository`, as digests and tags of an image begin. */
export const repositoryName = ({ registry, repository }: Reference): string => `${registry}/${repository}`;
/** `shop` is `docker.io/library/shop:latest`. */
export const fullName = (text: string): string => {
  const reference = parseReference(text);
  return taggedName(reference) ?? `${repositoryName(reference)}@${reference.digest}`;
};
export const taggedName = (reference: Reference): string | undefined =>
  reference.tag === undefined ? undefined : `${repositoryName(reference)}:${reference.tag}`;

function splitRegistry(name: string): Pick<Reference, "registry" | "repository"> {
  const [first, rest] = splitOnce(name, "/");
  // The first part is a host if it could not be a user of Docker's registry.
  if (rest !== undefined && (/[.:[]/.test(first) || first === "localhost" || first !== first.toLowerCase())) {
    const registry = first === "index.docker.io" ? DEFAULT_REGISTRY : first;
    return { registry, repository: withLibrary(registry, rest) };
  }
  return { registry: DEFAULT_REGISTRY, repository: withLibrary(DEFAULT_REGISTRY, name) };
}
const withLibrary = (registry: string, repository: string): string =>
  registry === DEFAULT_REGISTRY && !repository.includes("/") ? `library/${repository}` : repository;

function splitOnce(text: string, separator: string): [string, string | undefined] {
  const at = text.indexOf(separator);
  return at < 0 ? [text, undefined] : [text.slice(0, at), text.slice(at + separator.length)];
}
const invalid = (text: string): ImageFormatError => new ImageFormatError(`invalid reference format: ${JSON.stringify(text)}`);
