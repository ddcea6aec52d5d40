export { builtinRows } from "./builtin.js";
export { type CustomDefinition, type CustomRules, customRow, type DefinedVersion, type KindOfVersion } from "./custom.js";
export { renewVersion } from "./former-versions.js";
export { type EndpointOrigin, hollowText, isHollowPod, isMadeUp } from "./hollow.js";
export { Retirement } from "./retirement.js";
export { type Found, ResourceTable } from "./table.js";
export type {
  Abortable,
  AskConverter,
  AskedConversion,
  ConnectSubresource,
  Conversion,
  CustomColumn,
  DeleteOptions,
  ObjectReader,
  PartSubresource,
  ResourceRow,
  ScalePaths,
  ServedVersion,
  StoredAs,
  Strategy,
  Subresource,
  User,
  Verb,
  WriteContext,
} from "./types.js";
export { compareVersions } from "./versions.js";
