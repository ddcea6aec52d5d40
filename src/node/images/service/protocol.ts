import type { RegistryCode, RegistryCredentials } from "../index.ts";

/** The body of a request, except for an import, whose body is the archive. */
export interface ImageRequest {
  readonly name?: string | undefined;
  readonly to?: string | undefined;
  readonly credentials?: RegistryCredentials | undefined;
}
/** The body of a response with an error. */
export interface ImageFailure {
  readonly message: string;
  /** This is set if a registry caused the error, so that a command can try another login. */
  readonly registryCode?: RegistryCode | undefined;
}
export const VERBS = ["list", "import", "remove", "pull", "push"] as const;
export type Verb = (typeof VERBS)[number];
/** Header of an import: the name of its image. */
export const NAME_HEADER = "trimast-image-name";

/** An operation that could not be done, as the node says it. */
export class ImageServiceError extends Error {
  override readonly name = "ImageServiceError";
}
