// Needs Unix: Windows does not delete a folder that a process uses.
import { existsSync, mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { RemoteAdmin } from "../../src/store/etcd/rpc/client/index.ts";
import { TestDashboard } from "../kit/dashboard.ts";
import { Installation } from "../kit/installation.ts";
import { until } from "../kit/until.ts";

/** Returns an installed package, and a folder in which to type its commands. */
function install(): { readonly at: Installation; readonly typedIn: string } {
  const at = new Installation();
  onTestFinished(() => at.close());
  at.install();
  mkdirSync(at.shop.path("typed"));
  return { at, typedIn: at.shop.path("typed") };
}
const pidsOf = (at: Installation): readonly number[] => at.file.masters.map(({ pid }) => pid);
const UP = ["up", "--nodes", "0", "--ports", "auto", "--no-context"];
const ONE_STORE = [...UP, "--masters", "1", "--roles", "store"];

test("a detached cluster outlives its package and the folder of its command, and restarts from the next installation", async () => {
  const { at, typedIn } = install();
  // With three masters, the supervisor that was started in that folder stays to start the next one.
  await at.run([...UP, "--masters", "3", "--detach"], typedIn);
  rmSync(typedIn, { recursive: true });
  at.uninstall();
  const dashboard = new TestDashboard(at.dataDir);
  const page = await dashboard.ask("/");
  const script = await dashboard.ask(/src="([^"]+\.js)"/.exec(page.text)?.[1] ?? "/missing");
  expect([page.code, script.code]).toEqual([200, 200]);
  // The first password starts the thread that hashes it.
  const user = { method: "POST", body: JSON.stringify({ name: "ann", password: "secret" }) };
  const added = await fetch(`${at.file.spec.masters[0]?.clientUrls[0]}/v3/auth/user/add`, user);
  expect(added.status, await added.text()).toBe(200);
  expect(existsSync(at.folder)).toBe(false);

  at.install();
  const before = pidsOf(at);
  rmSync(join(at.folder, "node_modules/level"));
  await expect(at.run(["restart", "m1"])).rejects.toThrow("its dependency level is missing");
  expect(pidsOf(at)).toEqual(before);
  at.install();
  await at.run(["restart", "m1"]);
  expect(pidsOf(at)).not.toEqual(before);
});

test("a foreground up starts a master from the next installation, and none is stopped until there is one", async () => {
  const { at, typedIn } = install();
  await at.serve(ONE_STORE, (output) => output.includes("ctrl-c stops"), typedIn);
  rmSync(typedIn, { recursive: true });
  at.uninstall();
  const before = pidsOf(at);
  await expect(at.runFromCheckout("restart")).rejects.toThrow(/TE0104 .*no release is installed/);
  expect(pidsOf(at)).toEqual(before);
  at.install();
  await at.run(["restart"]);
  expect(pidsOf(at)).not.toEqual(before);
});

test("a service's master refuses to exit for a restart while no release is installed", async () => {
  const { at } = install();
  await at.run([...ONE_STORE, "--detach"]);
  await at.run(["down"]);
  const child = await at.serve(["master", "--name", "m1"], () => pidsOf(at).length > 0);
  const admin = new RemoteAdmin({ endpoints: at.file.spec.masters.flatMap(({ clientUrls }) => clientUrls), ignoreProxy: true });
  onTestFinished(() => admin.close());
  const restart = () => admin.restart({ deadlineMonotonicMs: performance.now() + 60_000 });
  at.uninstall();
  await expect(restart()).rejects.toThrow("m1 keeps running, because its next start would fail: no release is installed");
  at.install();
  await restart();
  await until("the master exits", () => child.exitCode === 0);
});
