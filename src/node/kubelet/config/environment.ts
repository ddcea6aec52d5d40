import type { Container, EnvVar, Pod, Service } from "../../../kube/api/index.ts";
import { ConfigError } from "./config-error.ts";
import { fieldText, type NodeView, resourceText } from "./fields.ts";

/** Objects and files that variables refer to, as they are now; undefined: not there. */
export interface Sources {
  configMap(name: string): Readonly<Record<string, string>> | undefined;
  /** Decoded. */
  secret(name: string): Readonly<Record<string, string>> | undefined;
  /** A file in one of the pod's volumes. */
  file(volume: string, path: string): { readonly path: string; readonly text: string | undefined };
}
export type Variables = ReadonlyMap<string, string>;

/** A container's variables: a later definition wins, and one of its own wins over those of services. */
export function environmentOf(
  pod: Pod,
  container: Container,
  given: { readonly node: NodeView; readonly sources: Sources; readonly services: Variables },
): Variables {
  const { services } = given;
  const variables = new Map<string, string>();
  for (const { prefix = "", configMapRef, secretRef } of container.envFrom ?? []) {
    const values = configMapRef
      ? referred("configmap", configMapRef, given.sources.configMap)
      : secretRef
        ? referred("secret", secretRef, given.sources.secret)
        : {};
    for (const key of Object.keys(values).sort()) variables.set(`${prefix}${key}`, values[key] as string);
  }
  for (const variable of container.env ?? []) {
    const lookUp = (name: string): string | undefined => variables.get(name) ?? services.get(name);
    const value = variable.valueFrom === undefined ? expand(variable.value ?? "", lookUp) : variableText(pod, container, variable, given);
    if (value !== undefined) variables.set(variable.name, value);
  }
  for (const [name, value] of services) if (!variables.has(name)) variables.set(name, value);
  return variables;
}

interface Reference {
  readonly name?: string;
  readonly optional?: boolean;
}
function referred(
  what: "configmap" | "secret",
  { name = "", optional }: Reference,
  read: (name: string) => Readonly<Record<string, string>> | undefined,
): Readonly<Record<string, string>> {
  const values = read(name);
  if (values === undefined && !optional) throw new ConfigError(`${what} "${name}" not found`);
  return values ?? {};
}

function variableText(
  pod: Pod,
  container: Container,
  { valueFrom }: EnvVar,
  { node, sources }: { readonly node: NodeView; readonly sources: Sources },
): string | undefined {
  const { fieldRef, resourceFieldRef, configMapKeyRef, secretKeyRef, fileKeyRef } = valueFrom ?? {};
  if (fieldRef !== undefined) return fieldText(pod, fieldRef.fieldPath, node);
  if (resourceFieldRef !== undefined) {
    const of = pod.spec.containers.find(({ name }) => name === resourceFieldRef.containerName) ?? container;
    return resourceText(of, resourceFieldRef, node);
  }
  const { namespace } = pod.metadata;
  if (configMapKeyRef !== undefined)
    return keyOf(referred("configmap", configMapKeyRef, sources.configMap), configMapKeyRef, `ConfigMap ${namespace}`);
  if (secretKeyRef !== undefined) return keyOf(referred("secret", secretKeyRef, sources.secret), secretKeyRef, `Secret ${namespace}`);
  if (fileKeyRef === undefined) return undefined;
  const { path, text } = sources.file(fileKeyRef.volumeName, fileKeyRef.path);
  const values = text === undefined ? undefined : parseVariables(text);
  if (values === undefined) throw new ConfigError("couldn't parse env file");
  const value = values.get(fileKeyRef.key);
  if (value === undefined && !fileKeyRef.optional)
    throw new ConfigError(`environment variable key "${fileKeyRef.key}" not found in file "${path}"`);
  return value;
}
function keyOf(values: Readonly<Record<string, string>>, ref: Reference & { readonly key: string }, where: string): string | undefined {
  const value = Object.hasOwn(values, ref.key) ? values[ref.key] : undefined;
  if (value === undefined && !ref.optional) throw new ConfigError(`couldn't find key ${ref.key} in ${where}/${ref.name}`);
  return value;
}

/** Lines NAME='value'; undefined: another line is among them. */
export function parseVariables(text: string): Variables | undefined {
  const values = new Map<string, string>();
  for (const line of text.split("\n").map((l) => l.trim())) {
    if (line === "" || line.startsWith("#")) continue;
    const [, name, value] = /^([^=\s]+)='([^']*)'$/.exec(line) ?? [];
    if (name === undefined || value === undefined) return undefined;
    values.set(name, value);
  }
  return values;
}

/** Replaces $(NAME); a name that is not defined stays as it is, and $$ is a dollar sign. */
export function expand(text: string, lookUp: (name: string) => string | undefined): string {
  const parts: string[] = [];
  const lastEnd = text.lastIndexOf(")");
  let at = 0;
  for (let next = text.indexOf("$"); next >= 0; next = text.indexOf("$", at)) {
    parts.push(text.slice(at, next));
    const isReference = text[next + 1] === "(" && next < lastEnd;
    const end = isReference ? text.indexOf(")", next) + 1 : next + (text[next + 1] === "$" ? 2 : 1);
    parts.push((isReference ? lookUp(text.slice(next + 2, end - 1)) : "$") ?? text.slice(next, end));
    at = end;
  }
  return parts.join("") + text.slice(at);
}

/** The variables that tell containers where services are. Those of `kubernetes` are always there. */
export function serviceVariables(pod: Pod, services: readonly Service[]): Variables {
  const isMaster = ({ metadata }: Service): boolean => metadata.namespace === "default" && metadata.name === "kubernetes";
  const hasLinks = pod.spec.enableServiceLinks !== false;
  const seen = services.filter((s) => isMaster(s) || (hasLinks && s.metadata.namespace === pod.metadata.namespace));
  // The pod's own namespace wins over the master service of the same name.
  const ordered = [...seen].sort((a, b) => Number(isMaster(b)) - Number(isMaster(a)));
  return new Map(ordered.flatMap(variablesOf));
}
function variablesOf({ metadata, spec }: Service): readonly (readonly [string, string])[] {
  const { clusterIP: ip = "", ports = [] } = spec;
  const [first] = ports;
  if (first === undefined || ip === "" || ip === "None") return [];
  const upper = (text: string): string => text.toUpperCase().replaceAll("-", "_");
  const name = upper(metadata.name);
  const host = ip.includes(":") ? `[${ip}]` : ip;
  const url = ({ protocol, port }: { protocol: string; port: number }): string => `${protocol.toLowerCase()}://${host}:${port}`;
  return [
    [`${name}_SERVICE_HOST`, ip],
    [`${name}_SERVICE_PORT`, String(first.port)],
    ...ports.flatMap((p) => (p.name ? [[`${name}_SERVICE_PORT_${upper(p.name)}`, String(p.port)] as const] : [])),
    [`${name}_PORT`, url(first)],
    ...ports.flatMap((p) => {
      const prefix = `${name}_PORT_${p.port}_${p.protocol}`;
      return [
        [prefix, url(p)],
        [`${prefix}_PROTO`, p.protocol.toLowerCase()],
        [`${prefix}_PORT`, String(p.port)],
        [`${prefix}_ADDR`, ip],
      ] as const;
    }),
  ];
}
