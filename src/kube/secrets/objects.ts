/** Stands in for a secret value. */
export const HIDDEN = "(hidden)";

interface RequestTarget {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
}

/** The bodies of these requests hold passwords or tokens. Each entry is GROUP/RESOURCE/SUBRESOURCE. */
const SECRET_TARGETS: ReadonlySet<string> = new Set(["/secrets/", "/serviceaccounts/token", "authentication.k8s.io/tokenreviews/"]);

/** Returns whether an error about this request could quote a secret, from its body or from the stored object. */
export const carriesSecrets = ({ group, resource, subresource }: RequestTarget): boolean =>
  SECRET_TARGETS.has(`${group}/${resource}/${subresource}`);

/** Replaces the message of such an error everywhere but in the response. */
export const withheldMessage = (reason: string): string =>
  `${reason}: only the client was sent the details, because they can quote secrets`;

/** A bug report also omits the values of ConfigMaps, because people keep passwords there too, and bug reports are often public. */
export const isPrivateKind = (kind: string): boolean => kind === "Secret" || kind === "ConfigMap";
export const isPrivateResource = (resource: string | undefined): boolean => resource === "secrets" || resource === "configmaps";

/** The query of these subresources is a command line for a container, or belongs to the server behind a proxy. */
const OPAQUE_QUERIES: ReadonlySet<string> = new Set(["exec", "proxy"]);
const CREDENTIAL_PARAMETER = /([?&](?:access_token|token|password)=)[^&]*/gi;

export const withoutSecretQuery = (url: string, { subresource }: Pick<RequestTarget, "subresource">): string =>
  OPAQUE_QUERIES.has(subresource) ? (url.split("?")[0] ?? "") : url.replace(CREDENTIAL_PARAMETER, `$1${HIDDEN}`);

/** Annotations count, because kubectl and operator frameworks keep a copy of the whole object in one. */
const SECRET_FIELDS = ["data", "stringData", "metadata.annotations"];

/** Returns whether a field of a Secret, such as "data.password", holds secret values. */
export const isSecretField = (path: string): boolean => SECRET_FIELDS.some((field) => path === field || path.startsWith(`${field}.`));

/** Copies a Secret, or its field at `path`, with `HIDDEN` in place of each secret value. The keys stay. */
export function hideSecretValues<T>(value: T, path = ""): T {
  if (typeof value !== "object" || value === null) return value !== undefined && isSecretField(path) ? (HIDDEN as T) : value;
  if (Array.isArray(value)) return value.map((item) => hideSecretValues(item, path)) as T;
  const fields = Object.entries(value).map(([key, inner]) => [key, hideSecretValues(inner, path === "" ? key : `${path}.${key}`)]);
  return Object.fromEntries(fields) as T;
}

/** People put passwords into a container's variables and command line, and kubectl keeps a copy of those in an annotation. */
const isContainerInput = (path: string): boolean =>
  (path.includes(".env[") && path.endsWith("].value")) ||
  path.includes(".args[") ||
  path.includes(".command[") ||
  path.endsWith("/last-applied-configuration");

/** Copies any object, or its field at `path`, with `HIDDEN` in place of what containers are started with. The variables' names stay. */
export function hideContainerInputs<T>(value: T, path = ""): T {
  if (typeof value !== "object" || value === null) return value !== undefined && isContainerInput(path) ? (HIDDEN as T) : value;
  if (Array.isArray(value)) return value.map((item) => hideContainerInputs(item, `${path}[]`)) as T;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, hideContainerInputs(inner, `${path}.${key}`)])) as T;
}

/** A refusal can quote a whole pod template, as JSON or in Go's notation, or a diff of a pod that shows values without their field. */
export const quotesContainerInputs = (message: string): boolean => /\b(?:env|args|command)\\*"?:|@@ -\d/i.test(message);

const SECRETS_PREFIX = "/registry/secrets/";
/** An API server can use another prefix in the store. A Secret then still begins with one of these, as protobuf or as JSON. */
const STORED_SECRET_HEADS = ["k8s\0\n\f\n\x02v1\x12\x06Secret", '{"kind":"Secret","apiVersion":"v1"', '{"apiVersion":"v1","kind":"Secret"'];

const startsWith = (bytes: Uint8Array, ascii: string): boolean => {
  for (let at = 0; at < ascii.length; at++) if (bytes[at] !== ascii.charCodeAt(at)) return false;
  return true;
};

export const isStoredSecret = (key: Uint8Array, value: Uint8Array): boolean =>
  startsWith(key, SECRETS_PREFIX) || STORED_SECRET_HEADS.some((head) => startsWith(value, head));
