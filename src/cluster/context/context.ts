import { resolve } from "node:path";
import { type Access, accessParts, adminAccess, kubeconfigPath, kubeconfigText } from "../pki/index.ts";
import { type ClusterSpec, kubeconfigExportCommand, shellQuote } from "../settings/index.ts";
import {
  closeToOthers,
  type Env,
  fileForNew,
  KubeconfigLocked,
  kubeconfigFiles,
  textOf,
  whileLocked,
  writeKubeconfigFile,
} from "./files.ts";

/** What `up` did with the user's kubeconfig. */
export type ContextOutcome =
  /** `wasOpen` is set if other users could read the file before, and now only its owner can. */
  | { readonly kind: "there"; readonly name: string; readonly file: string; readonly isCurrent: boolean; readonly wasOpen?: true }
  /** The file is as it was, and why. */
  | { readonly kind: "left"; readonly why: string; readonly fix: string }
  /** The cluster serves no API, or KUBECONFIG names no regular file. */
  | { readonly kind: "none" };
export type Context = Extract<ContextOutcome, { readonly kind: "there" }>;
type Left = Extract<ContextOutcome, { readonly kind: "left" }>;

/** Adds or renews the cluster's context where kubectl looks for contexts. It becomes the current one where there is none. */
export async function addContext(dataDir: string, spec: ClusterSpec, env: Env = process.env): Promise<ContextOutcome> {
  const access = adminAccess(dataDir, spec);
  const files = kubeconfigFiles(env);
  if (access === undefined || files.length === 0) return { kind: "none" };
  const target = fileForNew(files);
  try {
    const known = knownWithoutParsing(target, access);
    if (known !== undefined) return { kind: "there", name: access.name, isCurrent: known === access.name, ...forKeys(target) };
    return await whileLocked(files, () => writeContext(files, access, resolve(dataDir)));
  } catch (error) {
    const { path = "" } = error as NodeJS.ErrnoException;
    return leftAlone(files.find((file) => path === file || path.startsWith(`${file}.`)) ?? target, error);
  }
}

/** Restricts the file to its owner. Call this before writing the administrator's key to it. */
const forKeys = (file: string): Pick<Context, "file" | "wasOpen"> => (closeToOthers(file) ? { file, wasOpen: true } : { file });

/** The current context, if the file already leads to the cluster and has one: then a start needs no YAML reader. */
function knownWithoutParsing(file: string, access: Access): string | undefined {
  const text = textOf(file);
  const isThere = [...accessParts(access), `name: ${access.name}\n`].every((part) => text.replaceAll('"', "").includes(part));
  return isThere ? /^current-context: "?([\w.@:/-]+)"?$/m.exec(text)?.[1] : undefined;
}

async function writeContext(files: readonly string[], access: Access, directory: string): Promise<ContextOutcome> {
  const { name } = access;
  const ours = kubeconfigText(access, { directory });
  const texts = files.map((file) => ({ file, text: textOf(file) }));
  if (texts.every(({ text }) => text.trim() === "")) {
    const place = forKeys(fileForNew(files));
    writeKubeconfigFile(place.file, ours);
    return { kind: "there", name, isCurrent: true, ...place };
  }
  const { Kubeconfig } = await import("./edit.ts");
  const configs = texts.map(({ file, text }) => ({ file, text, config: new Kubeconfig(text, file) }));
  // As kubectl merges files, the first one with a name or a current context counts.
  const usual = fileForNew(files);
  const chosen = configs.find(({ config }) => config.cluster(name) !== undefined) ?? configs.find(({ file }) => file === usual);
  if (chosen === undefined) return { kind: "none" };
  const { file, text, config } = chosen;
  const [, ca, certificate] = accessParts(access);
  // All files are checked: kubectl uses the first entry of a name, so Trimast's entry would hide a foreign one or be hidden by it.
  for (const other of configs) {
    const entry = other.config.foreignEntry(name, { directory, ca, certificate });
    if (entry === undefined) continue;
    const why = `${other.file} has another ${entry} named ${name}`;
    const fix = kubeconfigExportCommand(kubeconfigPath(directory));
    const otherDirectory = other.config.cluster(name)?.directory;
    if (otherDirectory === undefined || otherDirectory === directory) return { kind: "left", why, fix };
    // A directory that is not visible may be on another machine or an unmounted disk, so only the user knows whether its cluster is gone.
    const removal = ["context", "cluster", "user"].map((kind) => `kubectl config delete-${kind} ${shellQuote(name)}`).join(" && ");
    return { kind: "left", why: `${why}, for ${otherDirectory}`, fix: `${fix}; or, if that cluster is gone: ${removal}` };
  }
  config.take(name, new Kubeconfig(ours, file));
  const current = configs.map((one) => one.config.current).find((one) => one !== "");
  if (current === undefined) config.current = name;
  const next = config.toString();
  const place = forKeys(file);
  if (next !== text) writeKubeconfigFile(file, next);
  return { kind: "there", name, isCurrent: (current ?? name) === name, ...place };
}

/** Takes the cluster's entries away from the files that kubectl reads, and from the one in the home folder. Returns what was left. */
export async function removeContext(dataDir: string, env: Env = process.env): Promise<readonly Left[]> {
  const files = [...new Set([...kubeconfigFiles(env), ...kubeconfigFiles({})])];
  const left: Left[] = [];
  for (const file of files) {
    try {
      if (textOf(file).includes("trimast")) await whileLocked([file], () => forget(file, resolve(dataDir)));
    } catch (error) {
      left.push(leftAlone(file, error));
    }
  }
  return left;
}
async function forget(file: string, directory: string): Promise<void> {
  const { Kubeconfig } = await import("./edit.ts");
  const config = new Kubeconfig(textOf(file), file);
  if (config.forget(directory)) writeKubeconfigFile(file, config.toString());
}

function leftAlone(file: string, error: unknown): Left {
  if (error instanceof KubeconfigLocked)
    return { kind: "left", why: error.message, fix: `rm -f ${shellQuote(error.lock)}, then repeat the command` };
  const { code, message } = error as NodeJS.ErrnoException;
  const other = "or choose another file: export KUBECONFIG=FILE";
  if (code === undefined) return { kind: "left", why: message, fix: `mend it by hand, and repeat the command; ${other}` };
  return { kind: "left", why: `${file} cannot be changed: ${message}`, fix: `make it writable, and repeat the command; ${other}` };
}
