import { shellQuote } from "../../lib/base/words/index.ts";

/** Returns a shell command that makes `kubectl` use this file. On Windows it is for PowerShell. */
export const kubeconfigExportCommand = (file: string, platform: string = process.platform): string =>
  platform === "win32" ? `$env:KUBECONFIG = '${file.replaceAll("'", "''")}'` : `export KUBECONFIG=${shellQuote(file)}`;
