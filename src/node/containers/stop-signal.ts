import { constants } from "node:os";
import { CriError } from "../cri/api/index.ts";

/** What C libraries leave to programs; systemd in a container ends with the third after the first. */
const REAL_TIME = { first: 34, last: 64, plusMax: 15, minusMax: 14 } as const;

/** The number of a signal: `TERM`, `SIGTERM` and `15` are the same, and `RTMIN+3` is one of those without a name. undefined: there is none. */
export function signalNumber(text: string): number | undefined {
  const name = text.toUpperCase().replace(/^SIG/, "");
  if (/^[0-9]+$/.test(name)) return Number(name) >= 1 && Number(name) <= REAL_TIME.last ? Number(name) : undefined;
  const [, end, sign, digits = "0"] = /^RT(MIN|MAX)(?:([+-])([0-9]{1,2}))?$/.exec(name) ?? [];
  const distance = Number(digits);
  if (end === "MIN" && sign !== "-" && distance <= REAL_TIME.plusMax) return REAL_TIME.first + distance;
  if (end === "MAX" && sign !== "+" && distance <= REAL_TIME.minusMax) return REAL_TIME.last - distance;
  return (constants.signals as Readonly<Record<string, number>>)[`SIG${name}`];
}

/** The pod's own, or the image's. An unknown one is refused when the container is made: at the stop it could only be replaced by another. */
export function stopSignalOf(ofPod: string, ofImage: string): string {
  const name = ofPod || ofImage || "SIGTERM";
  if (signalNumber(name) === undefined)
    throw new CriError("invalid", `${JSON.stringify(name)} is no signal that a container can be stopped with`);
  return name;
}
