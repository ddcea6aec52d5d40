import { dirname, resolve } from "node:path";
import type { ClusterSpec } from "../../../cluster/settings/index.ts";
import { type Admission, type AdmissionFile, admissionSettings, parseAdmission } from "../../../control-plane/apiserver/index.ts";
import { readKubeconfig, readUsers } from "../../../kube/client/index.ts";
import { readText } from "../../../lib/host/text/index.ts";

/** Files are named relative to the configuration. Throws if something in them is wrong. */
export function readAdmissionConfig(settings: Partial<ClusterSpec>): Admission {
  const { admissionConfig: config, enableAdmissionPlugins: enabled = [], disableAdmissionPlugins: disabled = [] } = settings;
  const near = (path: string): string => resolve(dirname(config ?? ""), path);
  const file: AdmissionFile | undefined =
    config === undefined ? undefined : parseAdmission(readText(config), config, (path) => readText(near(path)));
  const { imagePolicyAt: images, mutatingUsersAt: mutating, validatingUsersAt: validating } = file ?? {};
  return {
    settings: admissionSettings({ enabled, disabled }, file),
    images: images === undefined ? undefined : readKubeconfig(near(images)),
    webhooks: {
      ...(mutating === undefined ? {} : { mutating: readUsers(near(mutating)) }),
      ...(validating === undefined ? {} : { validating: readUsers(near(validating)) }),
    },
  };
}
