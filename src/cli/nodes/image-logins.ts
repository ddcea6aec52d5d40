import { homedir } from "node:os";
import { join } from "node:path";
import type { LogFields } from "../../lib/host/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { type RegistryCredentials, RegistryError } from "../../node/images/index.ts";
import { CliError } from "../errors.ts";
import type { Out } from "../out.ts";
import { readSecretFlag } from "../secrets.ts";

// Finds the registry credentials for `trimast image pull` and `trimast image push`, and tries them in turn. A login is one
// set of credentials.

export interface LoginFlags {
  readonly creds?: string;
  readonly credsFile?: string;
}

const ANONYMOUS = undefined;
/** Logins in the order in which they are tried. */
export type Logins = readonly (RegistryCredentials | typeof ANONYMOUS)[];

/**
 * Returns the credentials from `--creds` if it is set, and otherwise those saved by `docker login`. Call it only once,
 * because the flag may read standard input.
 */
export async function findLogins(action: "pull" | "push", image: string, flags: LoginFlags, out: Pick<Out, "complain">): Promise<Logins> {
  const creds = readSecretFlag("--creds", flags.creds, flags.credsFile);
  if (creds !== undefined) return [parseCreds(creds)];

  // This module is loaded lazily because it imports Kubernetes' schemas, which the other image commands do not need.
  const { DockerLogins } = await import("../../node/kubelet/logins/index.ts");
  const log = { warn: (message: string, fields?: LogFields) => out.complain(`${message}: ${fields?.["why"]}`) };
  const folders = [process.env["DOCKER_CONFIG"] || join(homedir(), ".docker")];
  const logins = await new DockerLogins({ clock: createNodeClock(), log, folders, legacyFolders: [] }).for(image);
  if (logins.length === 0) return [ANONYMOUS];
  // As on a node, an expired login must not prevent the pull of a public image.
  return action === "pull" ? [...logins, ANONYMOUS] : logins;
}

/** Runs `work` with each login until the registry accepts one. If it rejects them all, throws the first error. */
export async function tryLogins<T>(logins: Logins, work: (credentials: RegistryCredentials | undefined) => Promise<T>): Promise<T> {
  let firstError: RegistryError | undefined;
  for (const credentials of logins) {
    try {
      return await work(credentials);
    } catch (error) {
      if (!(error instanceof RegistryError) || error.code === "unavailable") throw error;
      firstError ??= error;
    }
  }
  throw firstError;
}

function parseCreds(text: string): RegistryCredentials {
  const colon = text.indexOf(":");
  if (colon < 1)
    throw new CliError("TE0002", "--creds must have the form USER:PASSWORD", { fix: "trimast image pull --creds USER:PASSWORD NAME" });
  return { username: text.slice(0, colon), password: text.slice(colon + 1), token: "" };
}
