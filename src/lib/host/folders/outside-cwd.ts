import { normalize, resolve, sep } from "node:path";

/**
 * Makes a path absolute if it leads out of the working directory, so that it stays valid if that is deleted.
 * Other relative paths would be deleted with it, and stay as they were typed.
 */
export const resolveIfOutsideCwd = (path: string): string => (normalize(path).split(sep)[0] === ".." ? resolve(path) : path);
