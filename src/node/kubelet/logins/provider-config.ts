import { accessSync, constants, existsSync } from "node:fs";
import { readdir, stat } from "node:fs/promises";
import { extname, join } from "node:path";
import { parseDuration } from "../../../kube/meta/index.ts";
import { parseStrictYaml } from "../../../kube/schema/index.ts";
import { readText } from "../../../lib/host/text/index.ts";

/** Files and folder as a kubelet's `--image-credential-provider-config` and `--image-credential-provider-bin-dir` name them. */
export interface ProviderPlaces {
  readonly config: string;
  readonly programs: string;
}
/** A program that gets logins of a cloud's registry. */
export interface ProviderSettings {
  readonly program: string;
  readonly apiVersion: string;
  readonly matchImages: readonly string[];
  readonly defaultCacheMs: number;
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
}
const API_VERSIONS = ["v1", "v1alpha1", "v1beta1"].map((version) => `credentialprovider.kubelet.k8s.io/${version}`);
const CONFIG = /^kubelet\.config\.k8s\.io\/v1(alpha1|beta1)?$/;
const FIELDS = ["name", "matchImages", "defaultCacheDuration", "apiVersion", "args", "env", "tokenAttributes"];
type Fields = Readonly<Record<string, unknown>>;

/** Rejects with the first reason why the providers cannot be used. */
export async function readProviders({ config, programs }: ProviderPlaces): Promise<readonly ProviderSettings[]> {
  if (!existsSync(programs)) throw new Error(`plugin binary directory ${programs} did not exist`);
  const seen = new Set<string>();
  const all: ProviderSettings[] = [];
  for (const file of await configFiles(config))
    for (const provider of providersIn(file, parseStrictYaml(readText(file)))) {
      const name = String(provider["name"] ?? "");
      if (seen.has(name)) throw new Error(`duplicate provider name "${name}" found in configuration file(s)`);
      seen.add(name);
      all.push(settingsOf(provider, name, programs));
    }
  if (all.length === 0) throw new Error(`${config}: providers: Required value: at least 1 item in plugins is required`);
  return all;
}
async function configFiles(path: string): Promise<readonly string[]> {
  if (!(await stat(path)).isDirectory()) return [path];
  const names = (await readdir(path)).filter((name) => [".json", ".yaml", ".yml"].includes(extname(name))).sort();
  if (names.length === 0) throw new Error(`no configuration files found in directory "${path}"`);
  return names.map((name) => join(path, name));
}
function providersIn(file: string, value: unknown): readonly Fields[] {
  const { kind, apiVersion, providers } = (typeof value === "object" && value !== null ? value : {}) as Fields;
  if (kind !== "CredentialProviderConfig" || !CONFIG.test(String(apiVersion)))
    throw new Error(`${file}: it is no CredentialProviderConfig of kubelet.config.k8s.io/v1`);
  return Array.isArray(providers) ? (providers as readonly Fields[]) : [];
}

function settingsOf(provider: Fields, name: string, programs: string): ProviderSettings {
  const fail = (why: string): never => {
    throw new Error(`credential provider "${name}": ${why}`);
  };
  const unknown = Object.keys(provider).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) fail(`unknown field "${unknown}"`);
  if (name === "" || name === "." || name === ".." || /[/ ]/.test(name)) fail("name: it is that of a program, without '/' and spaces");
  // Without the token that it expects, a program would give no logins, or those of another pod.
  if (provider["tokenAttributes"] !== undefined) fail("tokenAttributes: this node gives programs no tokens of service accounts");
  const apiVersion = String(provider["apiVersion"] ?? "");
  if (!API_VERSIONS.includes(apiVersion))
    fail(`apiVersion: Unsupported value: "${apiVersion}": supported values: ${API_VERSIONS.join(", ")}`);
  const matchImages = textsOf(provider["matchImages"]);
  if (matchImages.length === 0) fail("matchImages: Required value: at least 1 item in matchImages is required");
  const nanos = parseDuration(String(provider["defaultCacheDuration"] ?? ""));
  if (nanos === undefined || nanos < 0n) fail("defaultCacheDuration: it is a duration such as 12h, or 0s");
  const program = join(programs, name);
  if (!isExecutable(program)) fail(`plugin binary executable ${program} did not exist`);
  const env = (Array.isArray(provider["env"]) ? provider["env"] : []) as readonly { readonly name?: unknown; readonly value?: unknown }[];
  return {
    ...{ program, apiVersion, matchImages, args: textsOf(provider["args"]) },
    defaultCacheMs: Number(nanos ?? 0n) / 1e6,
    env: Object.fromEntries(env.map((one) => [String(one.name), String(one.value ?? "")])),
  };
}
const textsOf = (value: unknown): readonly string[] => (Array.isArray(value) ? value.map(String) : []);
function isExecutable(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return true;
  } catch {
    return false;
  }
}
