import { isOpenToAll } from "../../cluster/settings/index.js";
import { SILENT } from "../../lib/host/index.js";
import type { UpOptions } from "./options.js";
import type { UpPlan } from "./plan.js";

/**
 * Outside Linux, masters need the system's programs to find the user behind a connection. If those do not work, the masters would refuse
 * their own user, so this tests them first. Returns true if the masters are to use them.
 */
export async function testUserLookup({ spec }: UpPlan, { report }: UpOptions): Promise<boolean> {
  if (process.platform === "linux") return false;
  const { createLocalUserFilter, createProgramOwners, testOwnConnection } = await import("../../lib/host/node/index.js");
  const admit = createLocalUserFilter([], SILENT, createProgramOwners());
  const failure = admit === undefined ? "this system has no lookup" : await testOwnConnection(admit).catch(String);
  if (failure !== undefined && isOpenToAll(spec.masters, false))
    report({ kind: "warning", text: `the store cannot tell local users apart, and admits them all: a test failed with "${failure}"` });
  return failure === undefined;
}
