import { resolve } from "node:path";
import { expect, test } from "vitest";
import { readSettingFlags, resolveUpSettings } from "../../src/cli/settings.ts";
import { readUpSettings } from "../../src/cli/up/flags.ts";
import { findPendingSettings } from "../../src/operations/up/plan.ts";

test("a flag overrides its variable, and paths begin in the working directory", () => {
  const env = { TRIMAST_GRPC_SERVER: "grpc-js", TRIMAST_NODES: "2", TRIMAST_ROLES: "" };
  expect(readSettingFlags({}, undefined, env)).toEqual({ grpcServer: "grpc-js", nodes: 2 });
  expect(readSettingFlags({ grpcServer: "wire", schedulerConfig: "s.yaml", tlsSan: ["A.example,::2"] }, undefined, env)).toEqual({
    grpcServer: "wire",
    nodes: 2,
    schedulerConfig: resolve("s.yaml"),
    tlsSan: ["a.example", "::2"],
  });
});

test.each([
  [{ grpcServer: "h3" }, {}, "--grpc-server h3: write wire or grpc-js"],
  [{}, { TRIMAST_GRPC_SERVER: "x" }, "TRIMAST_GRPC_SERVER x: write wire or grpc-js"],
  [{ containerNodes: "0" }, {}, "--container-nodes 0: a number of nodes from 1 to"],
  ...["a:6443", "https://a", "0.0.0.0", "::", "::ffff:0.0.0.0", "fe80::1%eth0", "10.0.0.256", "*.a", ""].map(
    (name) => [{ tlsSan: [name] }, {}, "write a host name"] as const,
  ),
] as const)("%j %j is refused, with its source", (flags, env, text) => expect(() => readSettingFlags(flags, undefined, env)).toThrow(text));

test.each([
  [{}, []],
  [{ masters: "3", nodes: "3" }, []],
  [
    { nodes: "0", images: ["package.json"], dualStack: true, grpcServer: "grpc-js" },
    ["--dual-stack", "--nodes", "--images", "--grpc-server"],
  ],
])("settings that a running cluster does not follow: %j", async (flags, waiting) => {
  const { spec, origin } = await resolveUpSettings({}, undefined);
  expect(await findPendingSettings({ formatVersion: 1, spec, origin, masters: [] }, readUpSettings(flags))).toEqual(waiting);
});

test("another number of masters is refused, because no restart would apply it", async () => {
  const { spec, origin } = await resolveUpSettings({}, undefined);
  await expect(findPendingSettings({ formatVersion: 1, spec, origin, masters: [] }, readUpSettings({ masters: "5" }))).rejects.toThrow(
    "but the settings specify 5",
  );
});
