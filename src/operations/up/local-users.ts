import { isSecure, isUnix, SILENT } from "../../lib/host/index.ts";
import type { UpOptions } from "./options.ts";
import type { UpPlan } from "./plan.ts";

/**
 * Outside Linux, masters need the system's programs to find the user behind a connection. If those do not work, the masters refuse their
 * own user too. Most clients cannot show the reason of a refusal, so `up` tests the programs and warns.
 */
export async function testUserLookup({ spec }: UpPlan, { report }: UpOptions): Promise<void> {
  const guarded = spec.masters.find(({ clientUrls }) => clientUrls.some((url) => !isSecure(url) && !isUnix(url)));
  if (process.platform === "linux" || guarded === undefined) return;
  const { createLocalUserFilter, testOwnConnection } = await import("../../lib/host/node/index.ts");
  const admit = createLocalUserFilter(guarded.serving?.allowedUsers, SILENT);
  const refusal = admit && (await testOwnConnection(admit).catch(String));
  if (refusal !== undefined) report({ kind: "warning", text: `the store will refuse its own user: ${refusal}` });
}
