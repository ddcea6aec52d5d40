import { execFileSync } from "node:child_process";
import { expect, onTestFinished, test } from "vitest";
import { Resolver } from "../../../src/lib/host/lookup/resolver.ts";
import { missingProgram } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";

const listHelpers = () =>
  execFileSync("ps", ["-A", "-o", "pid=,ppid=,comm="], { encoding: "utf8" })
    .split("\n")
    .map((line) => line.trim().split(/\s+/))
    .filter(([, parent, name]) => Number(parent) === process.pid && name?.startsWith("trimast-lookup"))
    .map(([pid]) => Number(pid));

test.skipIf(lacks(missingProgram("ps")))("a lookup process that is stopped is replaced", { timeout: 60_000 }, async () => {
  const resolver = new Resolver();
  const query = { hostname: "localhost", options: { all: true, family: 4 } };
  const before = listHelpers();
  const listOwn = () => listHelpers().filter((pid) => !before.includes(pid));
  onTestFinished(() => {
    for (const pid of listOwn()) process.kill(pid, "SIGKILL");
  });
  const addresses = await resolver.resolve(query);
  const [stopped] = listOwn();
  process.kill(stopped as number, "SIGSTOP");

  await expect(resolver.resolve(query)).rejects.toMatchObject({ code: "EAI_AGAIN" });
  expect(await resolver.resolve(query)).toEqual(addresses);
  await expect.poll(listOwn).not.toContain(stopped);
});
