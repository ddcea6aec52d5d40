import { posix } from "node:path";

/**
 * Removes double and trailing slashes, as Go's client does. envtest writes URLs such as https://host//validate, which Go's servers would
 * redirect.
 */
export const cleanPath = (path: string): string => posix.resolve("/", path);
