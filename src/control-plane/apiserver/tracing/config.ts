import { encodeJson, isObject, type Json } from "../../../kube/meta/index.ts";
import { parseStrictYaml } from "../../../kube/schema/index.ts";

export interface TracingConfig {
  /** Takes spans by gRPC (OTLP), without TLS. */
  readonly collector: { readonly host: string; readonly port: number };
  /** How many of a million requests without a trace begin one. */
  readonly perMillion: number;
}

/** A configuration that cannot be used; the message says where, and what to write. */
export class TracingConfigError extends Error {
  override readonly name = "TracingConfigError";
}
const refuse = (at: string, what: string): never => {
  throw new TracingConfigError(`${at}: ${what}`);
};

const KIND = "TracingConfiguration";
const API = /^apiserver\.config\.k8s\.io\/v1(alpha1|beta1)?$/;
const KEYS: ReadonlySet<string> = new Set(["apiVersion", "kind", "endpoint", "samplingRatePerMillion"]);
const MILLION = 1_000_000;
const PORT_MAX = 65_535;

/** A TracingConfiguration. Throws TracingConfigError. */
export function parseTracing(text: string, file: string): TracingConfig {
  const top = readYaml(text, file);
  if (!isObject(top) || top["kind"] !== KIND || !API.test(String(top["apiVersion"])))
    return refuse(file, `write apiVersion: apiserver.config.k8s.io/v1 and kind: ${KIND}`);
  const unknown = Object.keys(top).find((key) => !KEYS.has(key));
  if (unknown !== undefined) return refuse(`${file}: ${unknown}`, "there is no such field; there are endpoint and samplingRatePerMillion");
  const { endpoint = "localhost:4317", samplingRatePerMillion: perMillion = 0 } = top;
  if (typeof perMillion !== "number" || !Number.isInteger(perMillion) || perMillion < 0 || perMillion > MILLION)
    return refuse(`${file}: samplingRatePerMillion`, `write a whole number from 0 to ${MILLION}`);
  return { collector: collectorOf(endpoint, `${file}: endpoint`), perMillion };
}
function readYaml(text: string, file: string): Json {
  try {
    return parseStrictYaml(text);
  } catch (error) {
    return refuse(file, (error as Error).message);
  }
}
function collectorOf(endpoint: Json, at: string): TracingConfig["collector"] {
  const [, host, port] = /^(?:dns:\/*)?(\[[\da-f:]+\]|[^:/\s]+):(\d+)$/i.exec(String(endpoint)) ?? [];
  if (host === undefined || Number(port) === 0 || Number(port) > PORT_MAX)
    return refuse(at, `${encodeJson(endpoint)} is no address of a collector; write host:port, such as localhost:4317`);
  return { host: host.replace(/^\[|\]$/g, ""), port: Number(port) };
}
