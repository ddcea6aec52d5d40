import { type ConfigMap, RESOURCES } from "../../../kube/api/index.ts";
import { isNotFound, type RestClient } from "../../../kube/client/index.ts";
import { parseJson } from "../../../lib/base/index.ts";
import { certificatePems } from "../../../lib/pki/codec/index.ts";
import { authorityIds } from "../../../lib/pki/index.ts";
import type { FrontProxy } from "./credentials.ts";

const NAMESPACE = "kube-system";
const NAME = "extension-apiserver-authentication";

/** The front proxies that the API tells its servers to trust; undefined in clusters that pass no requests on. */
export interface ReadTrust {
  readonly proxy: FrontProxy;
  /** PEMs of the proxies' authorities. */
  readonly authorities: readonly string[];
}
export async function readTrust(client: RestClient): Promise<ReadTrust | undefined> {
  const found = await client
    .resource<ConfigMap>(RESOURCES.configMaps, NAMESPACE)
    .get(NAME)
    .catch((error: unknown) => {
      if (isNotFound(error)) return undefined;
      throw error;
    });
  return trustOf(found?.data ?? {});
}

export function trustOf(data: Readonly<Record<string, string>>): ReadTrust | undefined {
  const authorities = certificatePems(data["requestheader-client-ca-file"] ?? "");
  if (authorities.length === 0) return undefined;
  const list = (key: string): readonly string[] => {
    const value: unknown = parseJson(data[key] ?? "[]");
    return Array.isArray(value) ? value.map(String) : [];
  };
  const headers = (key: string): readonly string[] => list(key).map((name) => name.toLowerCase());
  return {
    authorities,
    proxy: {
      authorities: authorityIds(authorities.join("\n")),
      allowedNames: list("requestheader-allowed-names"),
      userHeaders: headers("requestheader-username-headers"),
      uidHeaders: headers("requestheader-uid-headers"),
      groupHeaders: headers("requestheader-group-headers"),
      extraPrefixes: headers("requestheader-extra-headers-prefix"),
    },
  };
}
