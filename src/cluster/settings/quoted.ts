/** Quoted for a shell, because printed commands are pasted. */
export const quoted = (word: string): string => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`);

/** A line to paste that makes `kubectl` use this file. Windows' shell is PowerShell. */
export const useKubeconfig = (file: string, platform: string = process.platform): string =>
  platform === "win32" ? `$env:KUBECONFIG = '${file.replaceAll("'", "''")}'` : `export KUBECONFIG=${quoted(file)}`;
