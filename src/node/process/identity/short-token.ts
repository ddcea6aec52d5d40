import { createHash, X509Certificate } from "node:crypto";
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { connect } from "node:tls";
import { replaceFile } from "../../../cluster/directory/index.ts";
import { parseHostAndPort } from "../../../lib/base/index.ts";
import { serverNameOptions } from "../../../lib/host/trust/index.ts";
import { presentedChain, publicKeyHash, verifyChain } from "../../../lib/pki/index.ts";
import { kubeconfigText } from "./token.ts";

const FILE = "join.kubeconfig";
const CONNECT_MS_MAX = 10_000;
const SHORT = /^([a-z0-9]{6}\.[a-z0-9]{16}):([0-9a-f]{64})$/;

/** Identifies a bundle's signing CA by its key, which stays the same in a renewal. */
export const computeCaPin = (bundle: string): string => publicKeyHash(new X509Certificate(bundle));
/** Earlier releases pinned the whole certificate. */
export const isPinned = (authority: X509Certificate, pin: string): boolean =>
  publicKeyHash(authority) === pin || createHash("sha256").update(authority.raw).digest("hex") === pin;

/**
 * A kubeconfig for a server and a short token. The server sends its authority's certificate along, and the token says whether that is the right one;
 * it is not sent before that. Once written, the file is used again, so the node also comes back while no master answers.
 */
export async function ensureBootstrapKubeconfig(at: {
  readonly server: string;
  readonly token: string;
  readonly root: string;
}): Promise<string> {
  const [, bearer = "", hash = ""] = SHORT.exec(at.token) ?? [];
  if (hash === "") throw new Error("the token is not whole: trimast node token --command prints it");
  const path = join(at.root, FILE);
  if (existsSync(path) && [at.server, bearer].every((part) => readFileSync(path, "utf8").includes(`: ${part}\n`))) return path;
  const presented = await certificatesOf(new URL(at.server));
  const pinned = presented.filter((one) => isPinned(one, hash));
  const authority = verifyChain(presented, pinned).at(-1);
  if (authority === undefined) throw new Error(`${at.server} is not the server of this token: its certificate has another authority`);
  mkdirSync(at.root, { recursive: true });
  replaceFile(path, kubeconfigText(at.server, authority.toString(), bearer));
  return path;
}

/** What a server shows, itself first. */
function certificatesOf(url: URL): Promise<readonly X509Certificate[]> {
  return new Promise((resolve, reject) => {
    const { host, port } = parseHostAndPort(url);
    const socket = connect({ host, port, ...serverNameOptions(host), rejectUnauthorized: false });
    socket.setTimeout(CONNECT_MS_MAX, () => socket.destroy(new Error(`${url.host} does not answer`)));
    socket.once("error", reject);
    socket.once("secureConnect", () => {
      const chain = presentedChain(socket);
      socket.destroy();
      resolve(chain);
    });
  });
}
