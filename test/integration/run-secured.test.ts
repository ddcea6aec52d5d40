import { readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, describe, test } from "vitest";
import type { ChaosJson } from "../../src/cli/chaos/json.ts";
import { Workshop } from "../kit/command-line.ts";
import { missingLinux, missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { playUntilAllMet } from "../libraries/bugs/play.ts";
import { prepareSetup } from "../libraries/bugs/setups.ts";
import { findRow } from "../libraries/bugs/table.ts";

const at = new Workshop();
const stopping = new AbortController();
afterAll(() => {
  stopping.abort();
  return at.close();
});

describe.skipIf(lacks(missingLinux()))("run --chaos on a secured store", () => {
  test.concurrent.for(["users", "tls"] as const)("finds skipped events with %s, and names the service", async (setup, { expect }) => {
    const rows = ["watcher", "no-revision"].map(findRow);
    const { report, results } = await playUntilAllMet(rows, { seed: 1, faults: "watch-drop", setup, signal: stopping.signal });
    expect(
      results.map(({ failures }) => failures),
      report,
    ).toEqual([[], ["skipped"]]);
    expect(report).toMatch(/skipped: no-revision .*0 of \d+ acknowledged writes lost/s);
  });

  test.concurrent("measures a wait through TLS, and admits no one whom a master would refuse", async ({ expect }) => {
    const flags = ["--chaos", "1", "--faults", "pause@m1", "--max-wait", "1s", "--until-covered", "--roles", "store", "-o", "json"];
    const command = [process.execPath, resolve(import.meta.dirname, "tls-client.mjs")];
    const { code, stdout, stderr } = await at.run(
      ["run", "--no-recording", ...flags, ...prepareSetup("tls", at.directory), "--", ...command],
      {
        env: { TMPDIR: at.directory, STATE: at.directory },
      },
    );
    const report = JSON.parse(stdout) as ChaosJson;
    expect([code, report.notJudged], stderr).toEqual([1, []]);
    expect(report.findings[0], stderr).toMatchObject({ exceedsLimit: true, text: expect.stringMatching(/ for kv\/put of jobs\/1 at m1/) });
    expect(JSON.parse(readFileSync(join(at.directory, "attempts"), "utf8"))).toEqual({
      withCertificate: "served",
      withoutCertificate: "refused",
      inPlainText: "refused",
    });
  });

  test.skipIf(lacks(missingProgram("curl")))("names a client of the gateway by its certificate", async ({ expect }) => {
    const curl = `curl -s -o /dev/null -w 'status %{http_code}\\n' --cacert "$ETCD_CACERT" --cert "$ETCD_CERT" --key "$ETCD_KEY"`;
    const puts = ["--http1.1", "--http2"].map((protocol) => `${curl} ${protocol} "$ETCD_ENDPOINTS/v3/kv/put" -d '{"key":"YQ=="}'`);
    const fault = `"${process.execPath}" "${resolve("dist/trimast.js")}" fault --user root --store write-error --for 10m`;
    const cluster = ["--masters", "1", "--roles", "store", ...prepareSetup("tls", at.directory)];
    const { stdout, stderr } = await at.run(["run", "--no-recording", ...cluster, "--", "sh", "-ec", [...puts, fault, ...puts].join(";")], {
      env: { TMPDIR: at.directory },
    });
    expect(stdout.match(/(?<=^status )\d+/gm), stdout + stderr).toEqual(["200", "200", "503", "503"]);
  });
});
