import { type Json, KUBERNETES_RELEASE } from "../../../../kube/meta/index.ts";
import { parseStrictYaml } from "../../../../kube/schema/index.ts";
import { readConfiguration, Section } from "../../authentication/index.ts";
import { type AdmissionSettings, PLUGIN_NAMES } from "../index.ts";
import { eventLimitsOf, imagePolicyOf, limitedResourcesOf, nodeSelectorsOf, tolerationsOf } from "./plugins.ts";
import { podSecurityOf } from "./pod-security.ts";

/** What an AdmissionConfiguration says. */
export interface AdmissionFile extends Omit<AdmissionSettings, "enabled" | "disabled"> {
  /** Kubeconfig of the server that is asked about images, as it is written. */
  readonly imagePolicyAt?: string;
  /** Kubeconfigs with the credentials for webhooks, as they are written. */
  readonly mutatingUsersAt?: string;
  readonly validatingUsersAt?: string;
  /** Plugins that have settings. */
  readonly named: readonly string[];
}
/** The settings of one plugin. */
export interface Source {
  readonly value: Json;
  readonly at: string;
}

/** Not in Kubernetes' default set either: its feature gate is off. */
const MANIFESTS = `staticManifestsDir reads policies and webhooks from files, which Kubernetes ${KUBERNETES_RELEASE} does behind a feature gate that is off`;
function manifestsOf(source: Source): Section {
  const section = new Section(source.value, ["apiVersion", "kind", "kubeConfigFile", "staticManifestsDir"], source.at);
  if (section.text("staticManifestsDir") !== "") section.refuseField("staticManifestsDir", `leave it out: ${MANIFESTS}`);
  return section;
}
const webhooksOf =
  (key: "mutatingUsersAt" | "validatingUsersAt") =>
  (source: Source): Partial<AdmissionFile> => {
    const file = manifestsOf(source).text("kubeConfigFile");
    return file === "" ? {} : { [key]: file };
  };
function policiesOf(source: Source): Partial<AdmissionFile> {
  const section = manifestsOf(source);
  if (section.text("kubeConfigFile") !== "") section.refuseField("kubeConfigFile", "leave it out: policies ask no server");
  return {};
}

const READERS: Readonly<Record<string, (source: Source) => Partial<AdmissionFile>>> = {
  PodSecurity: (source) => ({ podSecurity: podSecurityOf(source) }),
  PodNodeSelector: (source) => ({ nodeSelectors: nodeSelectorsOf(source) }),
  PodTolerationRestriction: (source) => ({ tolerations: tolerationsOf(source) }),
  EventRateLimit: (source) => ({ eventLimits: eventLimitsOf(source) }),
  ImagePolicyWebhook: imagePolicyOf,
  ResourceQuota: (source) => ({ limitedResources: limitedResourcesOf(source) }),
  MutatingAdmissionWebhook: webhooksOf("mutatingUsersAt"),
  ValidatingAdmissionWebhook: webhooksOf("validatingUsersAt"),
  MutatingAdmissionPolicy: policiesOf,
  ValidatingAdmissionPolicy: policiesOf,
};

/**
 * Reads an AdmissionConfiguration (Kubernetes 1.36). `read` returns the text of a file that it names, relative to itself. Throws
 * AuthenticationConfigError.
 */
export function parseAdmission(text: string, file: string, read: (path: string) => string): AdmissionFile {
  const top = readConfiguration(text, file, "AdmissionConfiguration", ["plugins"]);
  const named: string[] = [];
  const all = top.sections("plugins", ["name", "path", "configuration"]).map((plugin) => {
    const name = plugin.requiredText("name", "name a plugin");
    if (!PLUGIN_NAMES.includes(name)) plugin.refuseField("name", `there is no plugin ${name}`);
    if (named.includes(name)) plugin.refuseField("name", `${name} is there twice`);
    named.push(name);
    const source = sourceOf(plugin, read);
    if (source === undefined) return {};
    const reader = READERS[name];
    return reader === undefined ? plugin.refuse(`${name} takes no settings: leave them out`) : reader(source);
  });
  return { named, ...Object.assign({}, ...all) } as AdmissionFile;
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
