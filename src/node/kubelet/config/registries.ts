import { parseJson, utf8Text } from "../../../lib/base/index.ts";
import type { RegistryCredentials } from "../../cri/api/index.ts";
import type { Data } from "./files.ts";

/** As `docker login` writes it. */
export interface Login {
  readonly username?: string;
  readonly password?: string;
  /** "user:password" in base64. */
  readonly auth?: string;
  readonly identitytoken?: string;
}
const DOCKER_HUB = "docker.io";
const HUB_NAMES: ReadonlySet<string> = new Set(["index.docker.io", "registry-1.docker.io", DOCKER_HUB]);

interface Place {
  readonly host: string;
  /** Begins with a slash, or is empty. */
  readonly path: string;
}
/** The part of an image's name that names its registry, and what follows. */
function placeOf(image: string): Place {
  const [first = "", ...rest] = image.split("/");
  // Runtimes also treat a first component with a capital letter as a host, which must not receive Docker Hub's credentials.
  const isHost = rest.length > 0 && (/[.:A-Z]/.test(first) || first === "localhost");
  const host = isHost ? first : DOCKER_HUB;
  return { host: HUB_NAMES.has(host) ? DOCKER_HUB : host, path: `/${isHost ? rest.join("/") : image}` };
}
/** An address in a secret: a registry, or a part of one. */
function addressPlace(address: string): Place {
  const [host = "", ...rest] = address.replace(/^https?:\/\//, "").split("/");
  const path = `/${rest.join("/")}`.replace(/^\/v[12](?=\/)/, "");
  return { host: HUB_NAMES.has(host) ? DOCKER_HUB : host, path: path === "/" ? "" : path };
}
/** `*` stands for a part of the registry's name, or for some letters of one. */
function covers(address: Place, image: Place): boolean {
  const [{ names, port }, wanted] = [hostParts(address), hostParts(image)];
  const isHost =
    port === wanted.port && names.length === wanted.names.length && names.every((name, i) => fits(name, wanted.names[i] ?? ""));
  return isHost && image.path.startsWith(address.path);
}
function hostParts({ host }: Place): { readonly names: readonly string[]; readonly port: string } {
  // The colons within the brackets of an IPv6 address do not begin a port.
  const colon = host.indexOf(":", host.indexOf("]") + 1);
  return colon < 0 ? { names: host.split("."), port: "" } : { names: host.slice(0, colon).split("."), port: host.slice(colon + 1) };
}
function fits(pattern: string, text: string): boolean {
  const [first = "", ...others] = pattern.split("*");
  const last = others.pop();
  if (last === undefined) return pattern === text;
  if (!text.startsWith(first)) return false;
  let from = first.length;
  for (const part of others) {
    const at = text.indexOf(part, from);
    if (at < 0) return false;
    from = at + part.length;
  }
  return text.length - last.length >= from && text.endsWith(last);
}

/** Whether a registry, or a part of one, has an image. */
export const matchesImage = (address: string, image: string): boolean => covers(addressPlace(address), placeOf(image));
/** "docker.io" for Docker Hub, by whichever name. */
export const registryOf = (image: string): string => placeOf(image).host;
/** The whole name without tag and digest: that of busybox is docker.io/library/busybox. */
export function repositoryName(image: string): string {
  const { host, path } = placeOf(image.split("@")[0] ?? "");
  const tag = path.lastIndexOf(":");
  const name = tag < 0 ? path : path.slice(0, tag);
  return host === DOCKER_HUB && name.lastIndexOf("/") === 0 ? `${host}/library${name}` : `${host}${name}`;
}
/** The logins for an image among those of one file, by their addresses; that for the longest path first. */
export const loginsIn = (image: string, logins: Readonly<Record<string, Login>>): readonly RegistryCredentials[] =>
  Object.entries(logins)
    .map(([address, login]) => ({ at: addressPlace(address), login }))
    .filter(({ at }) => covers(at, placeOf(image)))
    .sort((a, b) => b.at.path.length - a.at.path.length)
    .map(({ login }) => credentialsOf(login));

/** A login, and the secret that has it. */
export interface ImageLogin<Source> {
  readonly credentials: RegistryCredentials;
  readonly source: Source;
}
/** The logins of pull secrets that may be good for an image, in the order in which kubelets try them: that for the longest path first. */
export function loginsFor<Source extends { readonly data: Data }>(
  image: string,
  sources: readonly Source[],
): readonly ImageLogin<Source>[] {
  const place = placeOf(image);
  const logins = sources.flatMap((source) =>
    loginsOf(source.data).map(([address, login]) => ({ at: addressPlace(address), login, source })),
  );
  return logins
    .filter(({ at }) => covers(at, place))
    .sort((a, b) => b.at.path.length - a.at.path.length)
    .map(({ login, source }) => ({ credentials: credentialsOf(login), source }));
}
/** As in a kubelet, `auth` takes precedence over `username` and `password`. */
function credentialsOf(login: Login | null): RegistryCredentials {
  const auth = stringOf(login?.auth);
  const [name = "", ...rest] = Buffer.from(auth, "base64").toString("utf8").split(":");
  const [username, password] = auth === "" ? [stringOf(login?.username), stringOf(login?.password)] : [name, rest.join(":")];
  const token = stringOf(login?.identitytoken);
  // `docker login` stores a name beside an identity token, but containerd ignores the token if it gets a name.
  return { username: token !== "" && password === "" ? "" : username, password, token };
}
const stringOf = (value: unknown): string => (typeof value === "string" ? value : "");

function loginsOf(secret: Data): readonly (readonly [string, Login])[] {
  const bytes = secret.get(".dockerconfigjson") ?? secret.get(".dockercfg");
  if (bytes === undefined) return [];
  try {
    const file = parseJson(utf8Text(bytes)) as { readonly auths?: Readonly<Record<string, Login>> };
    return Object.entries(secret.has(".dockerconfigjson") ? (file.auths ?? {}) : (file as Readonly<Record<string, Login>>));
  } catch {
    // A secret that cannot be read is one without a login: the registry may need none.
    return [];
  }
}
