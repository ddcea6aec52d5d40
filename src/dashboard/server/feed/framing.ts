import { Packr } from "msgpackr";
import type { ToMaster, ToPage } from "./messages.ts";

/** Plain MessagePack without extensions, so that any program can read a recording. */
const PACKR = new Packr({ useRecords: false, variableMapSize: true });

export const packed = (message: ToMaster | ToPage | object): Uint8Array => PACKR.pack(message);
/** Throws if the bytes are no MessagePack. */
export const unpacked = (bytes: Uint8Array): unknown => PACKR.unpack(bytes);
