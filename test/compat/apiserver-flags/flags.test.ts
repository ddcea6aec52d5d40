import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { FLAGS, type FlagDefinition, helpText, parseFlags, splitCsv } from "../../../src/compat/apiserver-flags/index.ts";
import { checkGatesAndApis } from "../../../src/compat/kube-apiserver/runtime-config.ts";
import { readNodePortRange, readServiceCidrs } from "../../../src/compat/kube-apiserver/serving.ts";

const SAMPLES = { bool: "true", string: "x", int: "7", float: "0.5", duration: "1m30s", ip: "127.0.0.1", strings: "a,b", stringArray: "a" };
const ROWS = Object.entries<FlagDefinition>(FLAGS);
const rowsThat = (support: FlagDefinition["support"]) => ROWS.filter(([, row]) => row.support === support);

function warningsOf(flags: ReturnType<typeof parseFlags>): readonly unknown[] {
  const warnings: unknown[] = [];
  checkGatesAndApis(flags, { warn: (_text, fields) => void warnings.push(fields) });
  return warnings;
}

describe("every row of the table", () => {
  const folder = "src/compat/kube-apiserver";
  const readers = [
    ...readdirSync(folder).map((name) => join(folder, name)),
    "src/cli/verbs/kube-apiserver.ts",
    "src/compat/apiserver-flags/parse.ts",
    "src/compat/apiserver-flags/emulated-version.ts",
  ];
  const code = readers.map((file) => readFileSync(file, "utf8")).join();

  test("with an effect is read by the server", () => {
    expect(rowsThat("supported").filter(([name]) => !code.includes(`"${name}"`))).toEqual([]);
  });
  test("that is accepted has a note for the log", () => {
    for (const [name, { type, text }] of rowsThat("ignored"))
      expect(parseFlags([`--${name}=${SAMPLES[type]}`]).notes).toEqual([{ flag: `--${name}`, instead: text }]);
  });
  test("that is refused says why, except for the values that change nothing", () => {
    for (const [name, row] of ROWS) {
      if (row.support !== "rejected") continue;
      const other = row.allowedValues.includes("true") ? "false" : SAMPLES[row.type];
      expect(() => parseFlags([`--${name}=${other}`])).toThrow(`--${name}=${other} is not supported: ${row.text}`);
      for (const value of row.allowedValues) expect(parseFlags([`--${name}=${value}`]).notes).toEqual([]);
    }
  });
  test("checks its type, and its default has that type", () => {
    for (const [name, row] of ROWS) {
      if (row.support === "supported" && row.defaultValue !== "") parseFlags([`--${name}=${row.defaultValue}`]);
      if (row.type !== "string" && row.type !== "stringArray") expect(() => parseFlags([`--${name}="`])).toThrow(`for "--${name}" flag`);
    }
  });
  test("begins a line of the help, where envtest must not find --insecure-port", () => {
    const listed = [...helpText().matchAll(/^\s*--([\w-]+)/gm)].map(([, name]) => name);
    expect(listed.sort()).toEqual(Object.keys(FLAGS).sort());
    expect(listed).not.toContain("insecure-port");
  });
});

test("pflag's syntax", () => {
  const flags = parseFlags([
    ...["--secure-port", "1", "--secure_port=2", "", "--allow-privileged", "--anonymous-auth=F", "-v4", "--event-ttl", "1h30m"],
    ...[
      "--api-audiences=a,b",
      "--api-audiences",
      '"c,d"',
      "--service-account-issuer=x,y",
      "--service-account-issuer=z",
      "--cert-dir",
      "--v",
    ],
  ]);
  expect([flags.number("secure-port"), flags.number("v"), flags.number("event-ttl")]).toEqual([2, 4, 5_400_000]);
  expect([flags.isOn("allow-privileged"), flags.isOn("anonymous-auth"), flags.text("cert-dir")]).toEqual([true, false, "--v"]);
  expect([flags.list("api-audiences"), flags.list("service-account-issuer")]).toEqual([
    ["a", "b", "c,d"],
    ["x,y", "z"],
  ]);
  expect([flags.list("authorization-mode"), flags.has("authorization-mode")]).toEqual([["AlwaysAllow"], false]);
  expect(splitCsv('t,"a ""b""",,"x,y"')).toEqual(["t", 'a "b"', "", "x,y"]);
});

test.each([
  ["--insecure-port=0", "unknown flag: --insecure-port"],
  ["--constructor", "unknown flag: --constructor"],
  ["-secure-port=1", "unknown shorthand flag: 's'"],
  ["--secure-port", "flag needs an argument: --secure-port"],
  ["--allow-privileged true", "does not take any arguments"],
  ["-- --help", "does not take any arguments"],
  ["--feature-gates=WatchList=false", "WatchList is enabled by default"],
  ["--feature-gates=kube:AllowServiceExternalIPs=false", "AllowServiceExternalIPs is enabled by default"],
  ["--feature-gates=AllBeta=false", "most beta gates are on"],
  ["--feature-gates=HPAScaleToZero=false", "HPAScaleToZero is enabled by default in Kubernetes 1.37"],
  ["--emulated-version=1.35", "only 1.36 and 1.37 can be served"],
  ["--emulated-version=1.36,1.37", "give one version"],
  ["--emulated-version=kube=1.36 --min-compatibility-version=1.36", "it is always 1.35 for 1.36"],
  ["--feature-gates=Nothing=true", "unrecognized feature gate: Nothing"],
  ["--feature-gates=WatchList", "write WatchList=true"],
  ["--runtime-config=api/all=false", "is not supported"],
  ["--runtime-config=api/ga=false", "is not supported"],
  ["--runtime-config=api/all=true,batch/v1/cronjobs=false", "is not supported"],
  ["--runtime-config=batch/v1=false", "is not supported"],
  ["--runtime-config=apps/v1/deployments=false", "is not supported"],
  ["--runtime-config=v1=false", "is not supported"],
  ["--runtime-config=batch", "write GROUP/VERSION"],
  ["--runtime-config=api/all=maybe", "write api/all=true"],
  ["--service-cluster-ip-range=fd00::/112", "write an IPv4 range"],
  ["--service-cluster-ip-range=10.0.0.0/30", "at least 8 addresses"],
  ["--service-cluster-ip-range=10.0.0.0/24,10.1.0.0/24", "an IPv6 range after it"],
  ["--service-node-port-range=2-1", "write a range of ports"],
  ["--service-node-port-range=65000+1000", "write a range of ports"],
])("%s is refused", (line, why) => {
  expect(() => {
    const flags = parseFlags(line.split(" "));
    for (const check of [warningsOf, readServiceCidrs, readNodePortRange]) check(flags);
  }).toThrow(why);
});

test.each([
  ["--runtime-config=api/all=true", { apis: "alpha and beta APIs" }],
  ["--runtime-config=api/beta=true,v1=true,resource.k8s.io/v1beta1", { apis: "beta APIs, resource.k8s.io/v1beta1" }],
  ["--feature-gates=AllAlpha=true,WatchList=true,kube:EvictionRequestAPI=true", { gates: "alpha gates, EvictionRequestAPI" }],
  [
    "--emulated-version=1.36 --feature-gates=ClusterTrustBundle=true --runtime-config=certificates.k8s.io/v1beta1/clustertrustbundles=true",
    { apis: "certificates.k8s.io/v1beta1/clustertrustbundles", gates: "ClusterTrustBundle" },
  ],
])("%s starts with one warning", (line, named) => {
  expect(warningsOf(parseFlags(line.split(" ")))).toEqual([named]);
});

test("gates and APIs may be set to what they are; ranges are read as Kubernetes does", () => {
  const flags = parseFlags([
    "--feature-gates=WatchList=true,kube:CBORServingAndStorage=false,AllAlpha=false",
    "--runtime-config=api/alpha=false,api/ga=true,v1=true,autoscaling/v1,resource.k8s.io/v1beta1=false",
    "--service-cluster-ip-range=10.0.0.1/24,fd00::1/112",
    "--service-node-port-range=100+10",
  ]);
  expect(warningsOf(flags)).toEqual([]);
  expect([readServiceCidrs(flags), readNodePortRange(flags)]).toEqual([["10.0.0.0/24", "fd00::/112"], { from: 100, to: 110 }]);
});
