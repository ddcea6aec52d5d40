import { readdirSync } from "node:fs";
import { dirname, extname, join, resolve } from "node:path";
import type { ClusterSpec } from "../../../cluster/settings/index.ts";
import {
  type Admission,
  type AdmissionFile,
  admissionSettings,
  ManifestDirectory,
  type ManifestFile,
  parseAdmission,
} from "../../../control-plane/apiserver/index.ts";
import { readKubeconfig, readUsers } from "../../../kube/client/index.ts";
import { readText } from "../../../lib/host/text/index.ts";

const MANIFEST_EXTENSIONS = [".yaml", ".yml", ".json"];

/** Like Kubernetes, this reads no subfolders. Links are followed, because a mounted ConfigMap consists of them. */
const readManifestFiles = (folder: string): readonly ManifestFile[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => !entry.isDirectory() && MANIFEST_EXTENSIONS.includes(extname(entry.name).toLowerCase()))
    .map(({ name }) => join(folder, name))
    .sort()
    .map((path) => ({ path, text: readText(path) }));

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
    manifests: file?.manifestsAt?.map(({ plugin, path }) => new ManifestDirectory(plugin, near(path), () => readManifestFiles(near(path)))),
    webhooks: {
      ...(mutating === undefined ? {} : { mutating: readUsers(near(mutating)) }),
      ...(validating === undefined ? {} : { validating: readUsers(near(validating)) }),
    },
  };
}
