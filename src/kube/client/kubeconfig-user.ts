import { resolve } from "node:path";
import { readText } from "../../lib/host/text/index.ts";
import { isObject, type Json, type JsonObject } from "../meta/index.ts";
import { FiledCertificate } from "./certificate-files.ts";
import type { HttpsOptions } from "./https-options.ts";
import { KubeconfigError } from "./kubeconfig-error.ts";
import { type CredentialProgram, ProgramCredentialSource } from "./program-credentials.ts";

export type UserOptions = Pick<HttpsOptions, "cert" | "key" | "token" | "headers" | "credentials">;
interface UserIn {
  readonly name: string;
  readonly user: JsonObject;
  readonly cluster: JsonObject;
  readonly directory: string;
  readonly pem: (from: JsonObject, key: string) => string | undefined;
}

/** Credentials of a kubeconfig's user. Source for their order: client-go, which runs a program only where nothing else is given. */
export function userOptions({ name, user, cluster, directory, pem }: UserIn): UserOptions {
  if (isSet(user["auth-provider"]))
    throw new KubeconfigError(`user "${name}": auth-provider is not supported any more, as in kubectl; use exec, a token or a certificate`);
  const [cert, key] = [pem(user, "client-certificate"), pem(user, "client-key")];
  const token = tokenOf(user, directory);
  const headers = { ...loginHeaders(user), ...actingHeaders(name, user) };
  const isKnown = cert !== undefined || token !== undefined || "authorization" in headers;
  const program = isKnown ? undefined : programOf(name, { user, cluster, directory, pem });
  const credentials = program === undefined ? filesOf(user, { directory, cert, key, token }) : new ProgramCredentialSource(program);
  return {
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
    ...(token === undefined ? {} : { token }),
    ...(Object.keys(headers).length === 0 ? {} : { headers }),
    ...(credentials === undefined ? {} : { credentials }),
  };
}

/** Data in the kubeconfig itself goes before files. */
function filesOf(user: JsonObject, { directory, cert, key, token }: FilesIn): FiledCertificate | undefined {
  const isData = ["client-certificate-data", "client-key-data"].some((field) => textOf(user[field]) !== undefined);
  const [certFile, keyFile] = [textOf(user["client-certificate"]), textOf(user["client-key"])];
  if (isData || certFile === undefined || keyFile === undefined || cert === undefined || key === undefined) return undefined;
  return new FiledCertificate({ certFile: resolve(directory, certFile), keyFile: resolve(directory, keyFile), pair: { cert, key }, token });
}
interface FilesIn {
  readonly directory: string;
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly token: (() => string) | undefined;
}

/** Read the token file each time, because the kubelet renews it. */
function tokenOf(user: JsonObject, directory: string): (() => string) | undefined {
  const file = textOf(user["tokenFile"]);
  if (file !== undefined) return () => readText(resolve(directory, file)).trim();
  const token = textOf(user["token"]);
  return token === undefined ? undefined : () => token;
}

function loginHeaders(user: JsonObject): Readonly<Record<string, string>> {
  const [username, password] = [textOf(user["username"]), textOf(user["password"])];
  if (username === undefined && password === undefined) return {};
  return { authorization: `Basic ${Buffer.from(`${username ?? ""}:${password ?? ""}`).toString("base64")}` };
}

/** Whom requests act as. */
function actingHeaders(name: string, user: JsonObject): NonNullable<HttpsOptions["headers"]> {
  const [as, uid] = [textOf(user["as"]), textOf(user["as-uid"])];
  const groups = textsOf(user["as-groups"]);
  const extra = objectOf(user["as-user-extra"]);
  if (as === undefined) {
    if (uid === undefined && groups.length === 0 && Object.keys(extra).length === 0) return {};
    throw new KubeconfigError(`user "${name}": as-uid, as-groups and as-user-extra need a user to act as; add \`as\``);
  }
  return {
    "impersonate-user": as,
    ...(uid === undefined ? {} : { "impersonate-uid": uid }),
    ...(groups.length === 0 ? {} : { "impersonate-group": groups }),
    ...Object.fromEntries(
      Object.entries(extra).map(([key, values]) => [`impersonate-extra-${encodeURIComponent(key.toLowerCase())}`, textsOf(values)]),
    ),
  };
}

const EXEC_VERSIONS = ["client.authentication.k8s.io/v1", "client.authentication.k8s.io/v1beta1"];

function programOf(name: string, { user, cluster, directory, pem }: Omit<UserIn, "name">): CredentialProgram | undefined {
  if (!isSet(user["exec"])) return undefined;
  const exec = objectOf(user["exec"]);
  const fail = (why: string): never => {
    throw new KubeconfigError(`user "${name}": exec: ${why}`);
  };
  const apiVersion = textOf(exec["apiVersion"]) ?? "";
  if (!EXEC_VERSIONS.includes(apiVersion)) fail(`apiVersion is ${EXEC_VERSIONS.join(" or ")}, not "${apiVersion}"`);
  if (exec["interactiveMode"] === "Always") fail("interactiveMode Always needs a terminal, which there is not");
  const command = textOf(exec["command"]) ?? fail("command is missing");
  const env = Array.isArray(exec["env"]) ? exec["env"].filter(isObject) : [];
  return {
    apiVersion,
    // A name is looked up in PATH; a path is relative to the kubeconfig.
    command: command.includes("/") ? resolve(directory, command) : command,
    args: textsOf(exec["args"]),
    env: Object.fromEntries(env.map((one) => [String(one["name"]), String(one["value"])])),
    installHint: textOf(exec["installHint"]),
    cluster: exec["provideClusterInfo"] === true ? clusterInfo(cluster, pem) : undefined,
  };
}
/** As credential programs get it. */
function clusterInfo(cluster: JsonObject, pem: UserIn["pem"]): JsonObject {
  const ca = pem(cluster, "certificate-authority");
  const extensions = Array.isArray(cluster["extensions"]) ? cluster["extensions"].filter(isObject) : [];
  const config = extensions.find((e) => e["name"] === "client.authentication.k8s.io/exec")?.["extension"];
  const copied = ["server", "tls-server-name", "insecure-skip-tls-verify", "proxy-url"].filter((key) => isSet(cluster[key]));
  return {
    ...Object.fromEntries(copied.map((key) => [key, cluster[key] as Json])),
    ...(ca === undefined ? {} : { "certificate-authority-data": Buffer.from(ca).toString("base64") }),
    ...(config === undefined ? {} : { config }),
  };
}

/** As in kubectl, a field that is null is absent. */
const isSet = (value: Json | undefined): boolean => value !== undefined && value !== null;
export const objectOf = (value: Json | undefined): JsonObject => (isObject(value) ? value : {});
export const textOf = (value: Json | undefined): string | undefined => (typeof value === "string" && value !== "" ? value : undefined);
const textsOf = (value: Json | undefined): readonly string[] => (Array.isArray(value) ? value.map(String) : []);
