import { readFileSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { readText } from "../../lib/host/text/index.ts";
import { validateProxyUrl } from "../../lib/wire/socket/index.ts";
import { isObject, type JsonObject } from "../meta/index.ts";
import { parseYaml } from "../schema/index.ts";
import type { HttpsOptions } from "./https-options.ts";
import { KubeconfigError } from "./kubeconfig-error.ts";
import { objectOf, textOf, type UserOptions, userOptions } from "./kubeconfig-user.ts";

/** Reads one context of a kubeconfig file, by default the current one. Paths in it are relative to the file. */
export function readKubeconfig(path: string, context?: string): HttpsOptions {
  return fromKubeconfig(readText(path), { directory: dirname(resolve(path)), ...(context === undefined ? {} : { context }) });
}

/** The credentials of all users of a kubeconfig, which may name no server; `current`: the user of its current context. */
export function readUsers(path: string): { readonly users: ReadonlyMap<string, UserOptions>; readonly current: string | undefined } {
  const directory = dirname(resolve(path));
  const root = objectOf(parseYaml(readText(path)).value);
  const listed = Array.isArray(root["users"]) ? root["users"].filter(isObject) : [];
  const pem = pemIn(directory);
  const users = listed.map((entry) => {
    const name = textOf(entry["name"]) ?? "";
    return [name, userOptions({ name, user: objectOf(entry["user"]), cluster: {}, directory, pem })] as const;
  });
  const context = textOf(root["current-context"]);
  const current = context === undefined ? undefined : textOf(named([{ root, directory }], "context", context).value["user"]);
  return { users: new Map(users), current };
}

/** A field's PEM: in the file itself, or in one that it names. */
const pemIn =
  (directory: string) =>
  (from: JsonObject, key: string): string | undefined => {
    const data = textOf(from[`${key}-data`]);
    if (data !== undefined) return Buffer.from(data, "base64").toString("utf8");
    const file = textOf(from[key]);
    return file === undefined ? undefined : readFileSync(resolve(directory, file), "utf8");
  };

export interface KubeconfigFile {
  readonly root: JsonObject;
  /** Relative paths in the file are resolved against this directory. */
  readonly directory: string;
}
export const currentContextOf = (files: readonly KubeconfigFile[]): string | undefined =>
  files.map(({ root }) => textOf(root["current-context"])).find((name) => name !== undefined);

export function fromKubeconfig(text: string, options: { readonly directory: string; readonly context?: string }): HttpsOptions {
  const files = [{ root: objectOf(parseYaml(text).value), directory: options.directory }];
  return readContext(files, options.context ?? currentContextOf(files) ?? "").https;
}

/** A context, its cluster and its user are each taken, without merging, from the first file that defines the name. */
export function readContext(files: readonly KubeconfigFile[], name: string): { https: HttpsOptions; namespace: string | undefined } {
  const context = named(files, "context", name).value;
  const { value: cluster, directory: clusterDirectory } = named(files, "cluster", textOf(context["cluster"]) ?? "");
  const userName = textOf(context["user"]);
  // As in kubectl, a context whose user does not exist has no credentials.
  const { value: user, directory } = findNamed(files, "user", userName) ?? { value: {}, directory: clusterDirectory };
  const server = textOf(cluster["server"]);
  if (server === undefined) throw new KubeconfigError(`cluster of context "${name}" has no server`);
  const pem = (from: JsonObject, key: string) => pemIn(from === cluster ? clusterDirectory : directory)(from, key);
  const ca = pem(cluster, "certificate-authority");
  const serverName = textOf(cluster["tls-server-name"]);
  const proxy = textOf(cluster["proxy-url"]);
  const refused = proxy === undefined ? undefined : validateProxyUrl(proxy);
  if (refused !== undefined) throw new KubeconfigError(`cluster of context "${name}": proxy-url: ${refused}`);
  const https = {
    server,
    ...(ca === undefined ? {} : { ca }),
    ...userOptions({ name: userName ?? "", user, cluster, directory, pem }),
    ...(serverName === undefined ? {} : { tlsServerName: serverName }),
    ...(String(cluster["insecure-skip-tls-verify"]) === "true" ? { insecureSkipTlsVerify: true } : {}),
    ...(proxy === undefined ? {} : { proxy }),
  };
  return { https, namespace: textOf(context["namespace"]) };
}

export const SERVICE_ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
/** For a program in a pod: its service account's token and the addresses in its environment. */
export function inClusterConfig(env: Readonly<Record<string, string | undefined>>, serviceAccount = SERVICE_ACCOUNT): HttpsOptions {
  const host = env["KUBERNETES_SERVICE_HOST"];
  const port = env["KUBERNETES_SERVICE_PORT"];
  if (host === undefined || port === undefined)
    throw new KubeconfigError(
      "unable to load in-cluster configuration, KUBERNETES_SERVICE_HOST and KUBERNETES_SERVICE_PORT must be defined",
    );
  return {
    server: `https://${host.includes(":") ? `[${host}]` : host}:${port}`,
    ca: readFileSync(`${serviceAccount}/ca.crt`, "utf8"),
    token: () => readFileSync(`${serviceAccount}/token`, "utf8").trim(),
  };
}

function findNamed(files: readonly KubeconfigFile[], field: string, name: string | undefined): NamedEntry | undefined {
  for (const { root, directory } of name === undefined ? [] : files) {
    const entries = root[`${field}s`];
    const entry = Array.isArray(entries) ? entries.find((e) => isObject(e) && e["name"] === name) : undefined;
    if (isObject(entry)) return { value: objectOf(entry[field]), directory };
  }
  return undefined;
}

function named(files: readonly KubeconfigFile[], field: string, name: string): NamedEntry {
  const entry = findNamed(files, field, name);
  if (entry === undefined) throw new KubeconfigError(`${field} "${name}" does not exist`);
  return entry;
}

interface NamedEntry {
  readonly value: JsonObject;
  readonly directory: string;
}
