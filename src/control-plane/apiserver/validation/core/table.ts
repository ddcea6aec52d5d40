import type { RulesTable } from "../types.ts";
import { CONFIG_MAP, SECRET, SERVICE_ACCOUNT } from "./config.ts";
import { LIMIT_RANGE } from "./limit-range.ts";
import { NAMESPACE } from "./namespace.ts";
import { NODE } from "./node.ts";
import { PERSISTENT_VOLUME } from "./persistent-volume.ts";
import { CLAIM } from "./persistent-volume-claim.ts";
import { QUOTA } from "./quota.ts";
import { SERVICE } from "./service.ts";

export const CORE = {
  configMaps: CONFIG_MAP,
  limitRanges: LIMIT_RANGE,
  namespaces: NAMESPACE,
  nodes: NODE,
  persistentVolumes: PERSISTENT_VOLUME,
  persistentVolumeClaims: CLAIM,
  resourceQuotas: QUOTA,
  secrets: SECRET,
  services: SERVICE,
  serviceAccounts: SERVICE_ACCOUNT,
} satisfies RulesTable;
