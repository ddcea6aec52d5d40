import { afterEach, beforeEach, expect, test } from "vitest";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { removeMember } from "../kit/masters.ts";
import { until } from "../kit/until.ts";

/** What `status` says may still be lost is true: the next loss is tried. */

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());
const D = ["--data-dir", "d"] as const;
const status = async () => {
  const { code, stdout } = await at.run(["status", "-o", "json", ...D]);
  const { quorum, members } = JSON.parse(stdout) as { quorum: object; members: { name: string; state: string }[] };
  return { code, quorum, states: members.map((m) => m.state) };
};

test("a master that is cut off, and one that was removed, count for nothing", async () => {
  await at.done("up", "--detach", "--masters", "3", "--roles", "store", "--ports", "auto", ...D);
  await at.done("partition", "m3", ...D);
  await until("the others have a leader", async () => (await at.run(["wait", "--for=leader", "--timeout", "5s", ...D])).code === 0);
  expect(await status()).toMatchObject({ code: 0, quorum: { members: 3, up: 2, canLose: 0 }, states: ["running", "running", "running"] });
  const killed = await at.done("kill", "m2", ...D);
  expect(killed).toContain("1 of 3 reach each other: NO QUORUM");
  expect(killed).not.toMatch(/start (m2, )?m[13]/);
  expect(await status()).toMatchObject({ code: 4, quorum: { members: 3, up: 1, canLose: 0, leader: null } });

  await at.done("heal", ...D);
  await at.done("start", "m2", ...D);
  await at.done("wait", "--for=ready", ...D);
  const api = new RemoteEtcd({ endpoints: at.clusterFile("d").spec.masters.flatMap((m) => m.clientUrls) });
  await removeMember(api, "m3").finally(() => api.close());
  const left = { members: 2, up: 2, canLose: 0 };
  expect(await status()).toMatchObject({ code: 0, quorum: left, states: ["running", "running", "removed"] });
  await until("m3 has ended", async () => /^ *m3 +removed +- /m.test(await at.done("status", ...D)));
  const again = await at.run(["restart", "m3", ...D]);
  expect([again.code, again.stderr]).toEqual([1, expect.stringContaining("TE0203 m3 was removed from the cluster")]);

  await at.done("down", ...D);
  expect(await at.done("up", "--detach", ...D)).toContain("losing one more stops writes");
  expect(await status()).toMatchObject({ code: 0, quorum: left, states: ["running", "running", "removed"] });
  expect(await at.done("kill", "m2", ...D)).toContain("1 of 2 up: NO QUORUM");
});
