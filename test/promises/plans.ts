// Plan files as a release's `try` writes them, one for each kind of action. People keep them as regression tests.
import { execFile } from "node:child_process";
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";

/** Maps each fault to the contents of its plan file. */
export type PlanFiles = Readonly<Record<string, string>>;

const QUICK = ["--no-controllers", "--nodes", "0", "--quiet", "1s", "--patience", "3s", "--fail-fast", "-o", "json"];
const MAKE = `kubectl create configmap db --from-literal=size=1 --dry-run=client -o json | kubectl label --local -f - app=x -o json | kubectl create -f -`;
const resize = (size: number): string => `kubectl patch configmap db -p '{"data":{"size":"${size}"}}'`;
/** Returns the source of a program whose bug is that it ignores the expiry of its lease. */
const leaseHolder = (root: string): string => `import { connect } from "${pathToFileURL(join(root, "dist/lib/kv.js"))}";
const { kv } = connect({ endpoints: process.env.ETCD_ENDPOINTS.split(",") });
await kv.put("worker", "ready", { lease: await kv.lease("2s") });
setInterval(() => {}, 1000);
`;

/** Only a plan that fails gets a file, so each program has a bug that its fault finds. */
export async function recordPlans(root: string, directory: string): Promise<PlanFiles> {
  mkdirSync(directory, { recursive: true });
  writeFileSync(join(directory, "holder.mjs"), leaseHolder(root));
  const planted = (name: string): string => join(root, `test/planted/${name}.mjs`);
  const cases = [
    ["write-error", planted("copier"), [MAKE]],
    ["watch-expire", planted("janitor"), [MAKE, resize(2), "kubectl delete configmap db"]],
    ["stale-list", planted("retirer"), [MAKE, resize(0), resize(1)]],
    ["renewals-withheld", planted("leader"), [MAKE]],
    ["lease-end", "holder.mjs", ["etcdctl put other 1"]],
  ] as const;
  const plans: Record<string, string> = {};
  for (const [fault, program, steps] of cases) {
    writeFileSync(join(directory, "steps.sh"), steps.join("\n"));
    const args = ["try", ...QUICK, "--steps", "steps.sh", "--only", fault, "--out", fault, "--", process.execPath, program];
    const report = await new Promise<string>((done) =>
      execFile(process.execPath, [join(root, "dist/trimast.js"), ...args], { cwd: directory }, (_failed, stdout) => done(stdout)),
    );
    const { results } = JSON.parse(report) as { readonly results?: readonly { readonly files?: { readonly plan: string } }[] };
    const file = results?.at(-1)?.files?.plan;
    if (file === undefined) throw new Error(`no plan with ${fault} has failed:\n${report}`);
    plans[fault] = readFileSync(join(directory, file), "utf8");
  }
  return plans;
}
