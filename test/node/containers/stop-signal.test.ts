import { expect, test } from "vitest";
import { signalNumber, stopSignalOf } from "../../../src/node/containers/stop-signal.ts";

test.each([
  ["TERM", 15],
  ["SIGTERM", 15],
  ["sigquit", 3],
  ["9", 9],
  ["SIGRTMIN", 34],
  ["SIGRTMIN+3", 37],
  ["RTMIN+15", 49],
  ["SIGRTMAX-14", 50],
  ["RTMAX", 64],
  ["RTMIN+16", undefined],
  ["RTMIN-1", undefined],
  ["SIGSOON", undefined],
  ["65", undefined],
  ["0", undefined],
])("%s is signal %s", (name, number) => expect(signalNumber(name)).toBe(number));

test("a pod's signal counts before the StopSignal of its image, and an unknown one is refused", () => {
  expect([stopSignalOf("SIGINT", "SIGQUIT"), stopSignalOf("", "SIGQUIT"), stopSignalOf("", "")]).toEqual(["SIGINT", "SIGQUIT", "SIGTERM"]);
  expect(() => stopSignalOf("", "SIGSOON")).toThrow('"SIGSOON" is no signal that a container can be stopped with');
});
