/** Adds to the inherited NODE_OPTIONS, in which `.ci/run` names the startup snapshot. */
export const nodeOptionsWith = (options: string): string => `${process.env["NODE_OPTIONS"] ?? ""} ${options}`.trim();
