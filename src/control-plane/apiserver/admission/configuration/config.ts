import type { Json } from "../../../../kube/meta/index.ts";
import { parseStrictYaml } from "../../../../kube/schema/index.ts";
import { readConfiguration, Section } from "../../authentication/index.ts";
import { type AdmissionSettings, PLUGIN_NAMES } from "../index.ts";
import type { ManifestPlugin } from "../manifests/index.ts";
import { eventLimitsOf, imagePolicyOf, limitedResourcesOf, nodeSelectorsOf, tolerationsOf } from "./plugins.ts";
import { podSecurityOf } from "./pod-security.ts";

/** What an AdmissionConfiguration says. */
export interface AdmissionFile extends Omit<AdmissionSettings, "enabled" | "disabled"> {
  /** Kubeconfig of the server that is asked about images, as it is written. */
  readonly imagePolicyAt?: string;
  /** Kubeconfigs with the credentials for webhooks, as they are written. */
  readonly mutatingUsersAt?: string;
  readonly validatingUsersAt?: string;
  /** These are the folders of static manifests, as they are written. */
  readonly manifestsAt?: readonly { readonly plugin: ManifestPlugin; readonly path: string }[];
  /** Plugins that have settings. */
  readonly named: readonly string[];
}
/** The settings of one plugin. */
export interface Source {
  readonly value: Json;
  readonly at: string;
}

/** Reads the settings of one of the four plugins that can take policies or webhooks from files. */
const readConfigurable =
  (plugin: ManifestPlugin, credentialsKey?: "mutatingUsersAt" | "validatingUsersAt") =>
  (source: Source): Partial<AdmissionFile> => {
    const section = new Section(source.value, ["apiVersion", "kind", "kubeConfigFile", "staticManifestsDir"], source.at);
    const [file, path] = [section.text("kubeConfigFile"), section.text("staticManifestsDir")];
    if (file !== "" && credentialsKey === undefined) section.refuseField("kubeConfigFile", "leave it out: policies ask no server");
    return { ...(file !== "" && credentialsKey && { [credentialsKey]: file }), manifestsAt: path === "" ? [] : [{ plugin, path }] };
  };

const READERS: Readonly<Record<string, (source: Source) => Partial<AdmissionFile>>> = {
  PodSecurity: (source) => ({ podSecurity: podSecurityOf(source) }),
  PodNodeSelector: (source) => ({ nodeSelectors: nodeSelectorsOf(source) }),
  PodTolerationRestriction: (source) => ({ tolerations: tolerationsOf(source) }),
  EventRateLimit: (source) => ({ eventLimits: eventLimitsOf(source) }),
  ImagePolicyWebhook: imagePolicyOf,
  ResourceQuota: (source) => ({ limitedResources: limitedResourcesOf(source) }),
  MutatingAdmissionWebhook: readConfigurable("MutatingAdmissionWebhook", "mutatingUsersAt"),
  ValidatingAdmissionWebhook: readConfigurable("ValidatingAdmissionWebhook", "validatingUsersAt"),
  MutatingAdmissionPolicy: readConfigurable("MutatingAdmissionPolicy"),
  ValidatingAdmissionPolicy: readConfigurable("ValidatingAdmissionPolicy"),
};

/**
 * Reads an AdmissionConfiguration. `read` returns the text of a file that it names, relative to itself. Throws
 * AuthenticationConfigError.
 */
export function parseAdmission(text: string, file: string, read: (path: string) => string): AdmissionFile {
  const top = readConfiguration(text, file, "AdmissionConfiguration", ["plugins"]);
  const named: string[] = [];
  const all = top.sections("plugins", ["name", "path", "configuration"]).map((plugin): Partial<AdmissionFile> => {
    const name = plugin.requiredText("name", "name a plugin");
    if (!PLUGIN_NAMES.includes(name)) plugin.refuseField("name", `there is no plugin ${name}`);
    if (named.includes(name)) plugin.refuseField("name", `${name} is there twice`);
    named.push(name);
    const source = sourceOf(plugin, read);
    if (source === undefined) return {};
    const reader = READERS[name];
    return reader === undefined ? plugin.refuse(`${name} takes no settings: leave them out`) : reader(source);
  });
  const manifestsAt = all.flatMap((settings) => settings.manifestsAt ?? []);
  return { named, ...Object.assign({}, ...all), manifestsAt } as AdmissionFile;
}

/** As in Kubernetes, settings in the file itself come before those of a path. */
function sourceOf(plugin: Section, read: (path: string) => string): Source | undefined {
  const value = plugin.value("configuration");
  if (value !== undefined) return { value, at: plugin.placeOf("configuration") };
  const path = plugin.text("path");
  if (path === "") return undefined;
  try {
    return { value: parseStrictYaml(read(path)), at: path };
  } catch (error) {
    return plugin.refuseField("path", (error as Error).message);
  }
}
