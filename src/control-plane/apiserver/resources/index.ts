export { builtinRows, listBuiltinRows, releaseOfRow } from "./builtin.ts";
export { type CustomDefinition, type CustomRules, customRow, type DefinedVersion, type KindOfVersion } from "./custom.ts";
export { renewVersion } from "./former-versions.ts";
export { type EndpointOrigin, hollowText, isHollowPod, isMadeUp } from "./hollow.ts";
export { Retirement } from "./retirement.ts";
export { type Found, ResourceTable } from "./table.ts";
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
} from "./types.ts";
export { compareVersions } from "./versions.ts";
