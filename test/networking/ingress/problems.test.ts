import { expect, test } from "vitest";
import type { Ingress } from "../../../src/kube/api/index.ts";
import { type Problem, Problems } from "../../../src/networking/ingress/problems.ts";

test("a problem is told once, and again when it comes back", () => {
  const told: string[] = [];
  const problems = new Problems({ event: (_about, type, reason, message) => told.push(`${type} ${reason} ${message}`) });
  const ingress = { metadata: { uid: "1" } } as Ingress;
  const problem: Problem = { reason: "PortNotOpen", message: "port 80" };
  const other: Problem = { reason: "CertificateNotUsable", message: "no key" };
  for (const now of [[problem], [problem], [problem, other], [], [problem]]) problems.tell([[ingress, now]]);
  expect(told).toEqual(["Warning PortNotOpen port 80", "Warning CertificateNotUsable no key", "Warning PortNotOpen port 80"]);
});
