// Four clients log their own attempts under every fault of `run --chaos`, and the report must agree with those logs.
import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { ChaosJson } from "../../../src/cli/chaos/json.ts";
import { Workshop } from "../../kit/command-line.ts";
import { installClient } from "../install.ts";
import { GO, PYTHON } from "../subjects.ts";
import { type Attempt, compareFault } from "./compare.ts";

const SOURCES = "test/libraries/experience";
const RUN_MS_MAX = 3_600_000;
/** These lines give the clients the masters' own addresses instead of the relay's. */
const BYPASS = `
  export ETCD_ENDPOINTS=$(jq -r '[.spec.masters[].clientUrls[0]] | join(",")' "$TRIMAST_DATA_DIR/cluster.json")
  sed "s|server: .*|server: $(jq -r .spec.front "$TRIMAST_DATA_DIR/cluster.json")|" "$KUBECONFIG" >"kubeconfig-$TRIMAST_REPLICA"
  export KUBECONFIG="kubeconfig-$TRIMAST_REPLICA"`;

export interface ExperienceOptions {
  readonly seed: number;
  readonly faults: string;
  /** The run then only lists the clients' errors, for a comparison with those behind the relay. */
  readonly bypassesRelay: boolean;
}

function installClients(): Readonly<Record<string, readonly string[]>> {
  const go = installClient({ name: "logging-go", ...GO }, SOURCES);
  return {
    "etcd-go": [...go, "store"],
    "grpc-js": [process.execPath, resolve(SOURCES, "logging-node.mjs")],
    grpcio: installClient({ name: "logging-python", ...PYTHON }, SOURCES),
    "client-go": [...go, "api"],
  };
}

function describeErrors(name: string, attempts: readonly Attempt[]): readonly string[] {
  const texts = attempts.flatMap(({ error }) => error?.replace(/\d[\d.:]*/g, "N").replaceAll("\n", " ") ?? []);
  const counts = [...new Set(texts)].sort().map((text) => `  ${texts.filter((other) => other === text).length} x ${text}`);
  return [`${name}: ${attempts.length} attempts`, ...counts];
}

export async function runExperience({ seed, faults, bypassesRelay }: ExperienceOptions): Promise<{ text: string; wrong: string[] }> {
  const clients = Object.entries(installClients());
  const starts = clients.map(
    ([name, command], i) => `${i + 1}) exec ${command.map((word) => `'${word}'`).join(" ")} >>${name} 2>/dev/null;;`,
  );
  const script = `${bypassesRelay ? BYPASS : ""}\ncase $TRIMAST_REPLICA in ${starts.join(" ")} esac`;
  const flags = ["--chaos", `${seed}`, "--faults", faults, "--replicas", `${clients.length}`, "--until-covered", "-o", "json"];
  const at = new Workshop();
  try {
    const args = ["run", "--no-recording", "--roles", "store,apiserver", ...flags, "--", "sh", "-c", script];
    const { stdout, stderr } = await at.run(args, { timeoutMs: RUN_MS_MAX, env: { TMPDIR: at.directory } });
    if (stdout === "") throw new Error(stderr);
    const report = JSON.parse(stdout) as ChaosJson;
    const readLog = (name: string) => readFileSync(at.path(name), "utf8").trimEnd().split("\n");
    const logs = clients.map(([name]) => ({ name, attempts: readLog(name).map((line) => JSON.parse(line) as Attempt) }));
    const attempts = logs.flatMap((log) => log.attempts);
    const comparisons = bypassesRelay ? [] : report.faults.map((fault) => compareFault(fault, attempts));
    const lines = [stderr, ...logs.flatMap((log) => describeErrors(log.name, log.attempts)), ...comparisons.map(({ line }) => line)];
    const unseen = bypassesRelay ? [] : report.notJudged.flatMap(({ text, isRequired }) => (isRequired ? text : []));
    return { text: lines.join("\n"), wrong: [...comparisons.flatMap(({ wrong }) => wrong), ...unseen] };
  } finally {
    await at.close();
  }
}
