import type { RulesTable } from "../types.ts";
import { CONFIG_MAP, SECRET, SERVICE_ACCOUNT } from "./config.ts";
import { LIMIT_RANGE } from "./limit-range.ts";
import { NAMESPACE } from "./namespace.ts";
import { NODE } from "./node.ts";
import { PERSISTENT_VOLUME } from "./persistent-volume.ts";
import { CLAIM } from "./persistent-volume-claim.ts";
import { QUOTA } from "./quota.ts";
import { SERVICE } from "./service.ts";

export const CORE: RulesTable = {
  "/ConfigMap": CONFIG_MAP,
  "/LimitRange": LIMIT_RANGE,
  "/Namespace": NAMESPACE,
  "/Node": NODE,
  "/PersistentVolume": PERSISTENT_VOLUME,
  "/PersistentVolumeClaim": CLAIM,
  "/ResourceQuota": QUOTA,
  "/Secret": SECRET,
  "/Service": SERVICE,
  "/ServiceAccount": SERVICE_ACCOUNT,
};
