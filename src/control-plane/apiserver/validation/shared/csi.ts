import { invalid, required, tooLong } from "../../../../kube/meta/index.ts";
import { dnsSubdomain } from "../formats/names.ts";
import { byteLength } from "../formats/text.ts";
import { DRIVER_BYTES_MAX } from "../limits.ts";
import type { Errors } from "./rules.ts";

/** Upper case is fine. */
export function csiDriverName(path: string, name: string): Errors {
  if (name === "") return [required(path)];
  return [
    ...(byteLength(name) > DRIVER_BYTES_MAX ? [tooLong(path, DRIVER_BYTES_MAX)] : []),
    ...dnsSubdomain(name.toLowerCase()).map((m) => invalid(path, name, m)),
  ];
}
