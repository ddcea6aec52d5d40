/** Quotes a word for a shell, because users paste printed commands. */
export const shellQuote = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** Returns a shell command that makes `kubectl` use this file. On Windows it is for PowerShell. */
export const kubeconfigExportCommand = (file: string, platform: string = process.platform): string =>
  platform === "win32" ? `$env:KUBECONFIG = '${file.replaceAll("'", "''")}'` : `export KUBECONFIG=${shellQuote(file)}`;
