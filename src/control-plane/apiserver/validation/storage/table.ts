import type { RulesTable } from "../types.ts";
import { STORAGE_CLASS, VOLUME_ATTRIBUTES_CLASS } from "./classes.ts";
import { CSI_DRIVER, CSI_NODE, CSI_STORAGE_CAPACITY } from "./csi.ts";
import { VOLUME_ATTACHMENT } from "./volume-attachment.ts";

export const STORAGE = {
  csiDrivers: CSI_DRIVER,
  csiNodes: CSI_NODE,
  csiStorageCapacities: CSI_STORAGE_CAPACITY,
  storageClasses: STORAGE_CLASS,
  volumeAttachments: VOLUME_ATTACHMENT,
  volumeAttributesClasses: VOLUME_ATTRIBUTES_CLASS,
} satisfies RulesTable;
