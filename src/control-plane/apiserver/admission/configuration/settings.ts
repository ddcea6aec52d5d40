import { AuthenticationConfigError } from "../../authentication/index.ts";
import { type AdmissionSettings, isEnabled, PLUGIN_NAMES } from "../index.ts";
import type { AdmissionFile } from "./config.ts";

interface Chosen {
  readonly enabled: readonly string[];
  readonly disabled: readonly string[];
}
/** Without them, these plugins would check nothing. */
const NEEDED = { EventRateLimit: "eventLimits", ImagePolicyWebhook: "imagePolicy" } as const;

/** The plugins that a cluster's file names, with their settings. Throws AuthenticationConfigError. */
export function admissionSettings(chosen: Chosen, file: AdmissionFile = { named: [] }): AdmissionSettings {
  const refuse = (why: string): never => {
    throw new AuthenticationConfigError(why);
  };
  for (const [key, names] of [["enableAdmissionPlugins", chosen.enabled] as const, ["disableAdmissionPlugins", chosen.disabled] as const]) {
    const unknown = names.find((name) => !PLUGIN_NAMES.includes(name));
    if (unknown !== undefined) refuse(`${key}: there is no plugin ${unknown}: ${PLUGIN_NAMES.join(", ")}`);
  }
  const both = chosen.enabled.find((name) => chosen.disabled.includes(name));
  if (both !== undefined) refuse(`enableAdmissionPlugins and disableAdmissionPlugins both name ${both}`);
  const {
    named,
    manifestsAt: _manifests,
    imagePolicyAt: _image,
    mutatingUsersAt: _mutating,
    validatingUsersAt: _validating,
    ...settings
  } = file;
  const unused = named.find((name) => !isEnabled(chosen, name));
  if (unused !== undefined) refuse(`admissionConfig has settings of ${unused}, which does not run: name it in enableAdmissionPlugins`);
  for (const [name, setting] of Object.entries(NEEDED))
    if (isEnabled(chosen, name) && settings[setting] === undefined)
      refuse(`enableAdmissionPlugins: ${name} needs settings in admissionConfig`);
  return { ...settings, ...chosen };
}
