import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Auditor, parsePolicy } from "../../../../src/control-plane/apiserver/audit/index.ts";
import { familiesText, seededRandom } from "../../../../src/lib/base/index.ts";
import { SILENT } from "../../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { lacks } from "../../../kit/needs.ts";
import { sumOf } from "../../../kit/samples.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";
import { NO_SMALL_DISK } from "../../../kit/small-disk.ts";

const directory = mkdtempSync(join(tmpdir(), "trimast-full-"));
const isSmall = mountSmall();
afterAll(() => {
  if (isSmall) execFileSync("umount", ["-l", directory]);
  rmSync(directory, { recursive: true, force: true });
});
/** Needs root, and a kernel that lets it mount. */
function mountSmall(): boolean {
  if (process.platform !== "linux" || process.getuid?.() !== 0) return false;
  try {
    execFileSync("mount", ["-t", "tmpfs", "-o", "size=256k", "trimast-test", directory], { stdio: "ignore" });
    return true;
  } catch {
    return false;
  }
}

test.skipIf(lacks(isSmall ? undefined : NO_SMALL_DISK))(
  "on a full disk requests go on, lost events are counted, and those that come later are whole",
  async () => {
    const file = join(directory, "audit.log");
    const policy = parsePolicy("{apiVersion: audit.k8s.io/v1, kind: Policy, rules: [{level: RequestResponse}]}", "p");
    const auditor = new Auditor({ policy, file, webhook: undefined, clock: createNodeClock(), log: SILENT, random: seededRandom(1) });
    const api = await openSecureApi({ audit: auditor });
    const ann = api.as("ann", ["system:masters"]);
    const lost = (): number => sumOf(familiesText(auditor.families()), ["apiserver_audit_error_total", 'plugin="log"']) ?? 0;
    const write = (name: string) =>
      ann.json({
        method: "POST",
        path: "/api/v1/namespaces/default/configmaps",
        body: { metadata: { name }, data: { x: "x".repeat(9_999) } },
      });
    for (let i = 0; lost() < 5; i++) await write(`m${i}`);
    // Events that are still queued need room too, and a slow machine has many of them.
    execFileSync("mount", ["-o", "remount,size=64m", directory]);
    await write("last");
    await api.stop();
    await auditor.close();
    const events = readFileSync(file, "utf8").trimEnd().split("\n");
    expect(events.map((line) => JSON.parse(line)).some(({ requestObject }) => requestObject?.metadata.name === "last")).toBe(true);
  },
);
