import assert from "node:assert/strict";
import dns from "node:dns";
import { lookupAll, replaceNodeLookup } from "../../../src/lib/host/lookup/index.ts";
import { HELPER_LOOKUPS_MAX, HELPERS_MAX } from "../../../src/lib/host/lookup/limits.ts";
import { until } from "../../kit/until.ts";
import type { NameServer } from "./name-server.ts";
import { helperPids } from "./processes.ts";

const outcomeOf = (lookup: Promise<unknown>): Promise<unknown> => lookup.catch((error: Error) => ({ ...error, message: error.message }));
const HEALTHY = [{ address: "127.0.0.7", family: 4 }];

export async function lookups(server: NameServer): Promise<void> {
  server.names.set("short.search.test", "127.0.0.7");
  for (const name of ["localhost", "127.0.0.1", "::1"]) await lookupAll(name);
  assert.deepEqual(helperPids(), []);
  await resolvesAsNode();
  await survivesSilentNames(server);
  await resolvesWithoutHelper();
}

async function resolvesAsNode(): Promise<void> {
  const lookUpEach = () =>
    Promise.all(
      ["in-hosts.test", "short", "absent.test"].flatMap((name) => [
        outcomeOf(dns.promises.lookup(name)),
        outcomeOf(dns.promises.lookup(name, { all: true })),
        outcomeOf(dns.promises.lookup(name, 6)),
        new Promise((resolve) => dns.lookup(name, (error, ...found) => resolve(error?.code ?? found))),
      ]),
    );
  const expected = await lookUpEach();
  replaceNodeLookup();
  assert.deepEqual(await lookUpEach(), expected);
  assert.equal(helperPids().length, 1);
}

async function survivesSilentNames(server: NameServer): Promise<void> {
  const names = Array.from({ length: HELPER_LOOKUPS_MAX * HELPERS_MAX - 1 }, (_, i) => `silent${i}.test`);
  const codeOf = (name: string): Promise<unknown> => lookupAll(name).catch((error: NodeJS.ErrnoException) => error.code);
  // Both lookups of a name must share one place, or there would be none left for the healthy name.
  const silent = [...names, ...names].map(codeOf);
  await until("all silent names are being looked up", () => names.every((name) => server.queries.includes(name)));
  assert.deepEqual(await lookupAll("short"), HEALTHY);
  silent.push(codeOf("silent.test"));
  await assert.rejects(lookupAll("short"), /too many names/);

  for (const pid of helperPids()) process.kill(pid, "SIGKILL");
  assert.deepEqual(new Set(await Promise.all(silent)), new Set(["EAI_AGAIN"]));
  assert.deepEqual(await lookupAll("short"), HEALTHY);
}

async function resolvesWithoutHelper(): Promise<void> {
  process.execPath = "/removed/node";
  for (const pid of helperPids()) process.kill(pid, "SIGKILL");
  await until("the name resolves again", () => lookupAll("short"));
  assert.deepEqual(await lookupAll("short"), HEALTHY);
  assert.deepEqual(helperPids(), []);
}
