// Tier long: it is a short form of `npm run chaos -- sick`, whose features have cases in test/integration.
import { expect, test } from "vitest";
import { startOurs } from "./sick/ours.ts";
import { runSickChaos, sickTableText } from "./sick/run.ts";

test("every client is served again while a follower stays cut off, and while the leader's disk goes on hanging", async () => {
  const options = { sickMs: { min: 3_000, max: 60_000 }, progress: () => {} };
  const subject = await startOurs();
  const can: typeof subject.can = (sickness, place) =>
    sickness === "cut off" ? place === "follower" : sickness === "hanging disk" && place === "leader";
  const rows = await runSickChaos({ ...subject, can }, options);
  const waiting = rows.flatMap(({ sickness, gaps }) => [...gaps].flatMap(([name, { isOpen }]) => (isOpen ? [`${sickness}: ${name}`] : [])));
  expect([rows.length, waiting], sickTableText(rows)).toEqual([2, []]);
});
