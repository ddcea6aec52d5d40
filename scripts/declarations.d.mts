/** Resolves a relative import. Files are named by their path below `src`, without an extension. */
export function importedFile(from: string, path: string): string;
/** Replaces the folder `out`. Returns the file of each entry point, and the text of each file. */
export function emitDeclarations(root: string, out: string): Promise<Record<"entries" | "files", Record<string, string>>>;
