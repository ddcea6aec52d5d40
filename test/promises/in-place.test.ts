// Needs Unix: masters share the API's socket only there.
import { expect, onTestFinished, test } from "vitest";
import { controlGet, type MasterStatus } from "../../src/cluster/control/index.ts";
import { isAlive } from "../../src/cluster/directory/index.ts";
import { VERSION } from "../../src/cluster/settings/index.ts";
import { assertDefined } from "../../src/lib/base/index.ts";
import { Installation } from "../kit/installation.ts";
import { longCases } from "../kit/long.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { PREVIOUS_VERSION } from "./recorded.ts";
import { buildPreviousRelease, missingPreviousRelease } from "./upgrade/previous-release.ts";

const UP = ["up", "--nodes", "0", "--ports", "auto", "--no-context"];
/** The test may build a release first. */
const TEST_MS_MAX = 600_000;

/** A master that lacks the shared socket would leave the API's address unanswered while it is the only one that is not paused. */
async function expectEveryMasterServes(at: Installation, version: string): Promise<void> {
  const statuses = await Promise.all(at.file.masters.map(({ socket }) => controlGet<MasterStatus>(socket, "/status")));
  expect(statuses.map((status) => [status.version, status.lacksSharedSocket])).toEqual(Array(3).fill([version, undefined]));
  for (const { name } of at.file.masters) {
    await at.run(["pause", name]);
    await until(`the shared address answers without ${name}`, async () => {
      const { stdout } = await at.shop.run(["status", "-o", "json", "--data-dir", at.dataDir]);
      return JSON.parse(stdout).api?.state === "ready";
    });
    await at.run(["resume", name]);
  }
  await at.runFromCheckout("wait", "--for", "ready");
  expect(await until("it is read", () => at.run(["kv", "get", "a", "-o", "value"])), violation("a write is lost")).toBe("1\n");
}

/** A rollback must also work with a supervisor that a master has started. */
async function loseAndReplaceSupervisor(at: Installation): Promise<void> {
  const supervisor = assertDefined(at.file.detachedSupervisor, "the supervisor");
  process.kill(supervisor.pid, "SIGKILL");
  await until("the supervisor is gone", () => !isAlive(supervisor));
  await at.run(["start", "--all"]);
}

test.skipIf(lacks(missingPreviousRelease())).for([
  { mode: "detached", startsWith: "earlier" },
  ...longCases([
    { mode: "foreground", startsWith: "earlier" },
    { mode: "foreground", startsWith: "current" },
  ]),
])(
  "a $mode cluster of the $startsWith release changes between the previous release and this one in place, and back",
  { timeout: TEST_MS_MAX },
  async ({ mode, startsWith }) => {
    const earlier = { version: PREVIOUS_VERSION, root: buildPreviousRelease().root };
    const current = { version: VERSION, root: undefined };
    const [first, second] = startsWith === "earlier" ? [earlier, current] : [current, earlier];
    const at = new Installation();
    onTestFinished(() => at.close());
    at.install(first.root);
    if (mode === "detached") await at.run([...UP, "--detach"]);
    else await at.serve(UP, (output) => output.includes("ctrl-c stops"));
    await until("it takes a write", () => at.run(["kv", "put", "a", "1"]));
    for (const release of [second, first]) {
      if (release === earlier && mode === "detached") await loseAndReplaceSupervisor(at);
      at.install(release.root);
      if (release === current) await expect(at.run(["resize", "5"])).rejects.toThrow(`release ${VERSION}`);
      await at.run(["restart", "--rolling"]);
      await expectEveryMasterServes(at, release.version);
    }
  },
);
