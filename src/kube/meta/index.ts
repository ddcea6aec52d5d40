export { formatDuration, parseDuration } from "../../lib/base/index.ts";
export * from "./addons.ts";
export * from "./amounts.ts";
export * from "./cloud.ts";
export * from "./component.ts";
export * from "./cron.ts";
export * from "./devices.ts";
export * from "./endpoints.ts";
export * from "./field-error.ts";
export * from "./field-selector.ts";
export * from "./hollow.ts";
export * from "./json.ts";
export * from "./label-selector.ts";
export * from "./names.ts";
export * from "./node-binding.ts";
export * from "./node-features.ts";
export {
  findNodeSettingsProblem,
  isNodeVictim,
  NODE_SETTINGS,
  type NodeSettings,
  type NodeTaint,
  parseTaint,
  toZoneVictim,
  ZONE_LABEL,
  zoneOfNode,
} from "./node-settings.ts";
export * from "./object.ts";
export * from "./quantity.ts";
export * from "./release/index.ts";
export * from "./rotation.ts";
export * from "./sharing.ts";
export * from "./status.ts";
export * from "./time.ts";
export * from "./tolerations.ts";
