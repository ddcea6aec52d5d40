import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { DEFINITION } from "../../operator/definition.ts";

const create = (object: object): string => `echo '${JSON.stringify(object)}' | kubectl create -f -`;
const site = { apiVersion: "sites.example.com/v1", kind: "WebSite", metadata: { name: "shop" }, spec: { image: "nginx" } };
const pods = (app: string) => ({ metadata: { labels: { app } }, spec: { containers: [{ name: app, image: "nginx" }] } });
const claim = { metadata: { name: "data" }, spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } } } };
const database = { replicas: 2, selector: { matchLabels: { app: "db" } }, template: pods("db"), volumeClaimTemplates: [claim] };

export const PROGRAMS = {
  operator: {
    flags: [],
    setup: [create({ apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", ...DEFINITION })],
    steps: [create(site), `kubectl patch site shop --type merge -p '{"spec":{"replicas":2}}'`, "kubectl delete site shop", create(site)],
  },
  loops: {
    flags: ["--no-controllers"],
    setup: [],
    steps: [
      "kubectl create deployment web --image=nginx --replicas=2",
      "kubectl expose deployment web --port=80",
      "kubectl set image deployment/web nginx=nginx:2",
      create({ apiVersion: "apps/v1", kind: "StatefulSet", metadata: { name: "db" }, spec: database }),
      "kubectl scale statefulset db --replicas=1",
      "kubectl delete deployment web",
    ],
  },
} as const;

/** Runs `trimast try` on the project's own programs, and returns whether all passed. A finding is a bug in the program or in `try`. */
export function tryOwnPrograms(names: readonly string[], flags: readonly string[]): boolean {
  const directory = mkdtempSync(join(tmpdir(), "trimast-own-"));
  const program = resolve("test/chaos/clients/program.ts");
  const fileOf = (name: string, lines: readonly string[]): string => {
    writeFileSync(join(directory, name), lines.join("\n"));
    return join(directory, name);
  };
  try {
    const codes = Object.entries(PROGRAMS)
      .filter(([name]) => names.includes(name))
      .map(([name, { flags: own, setup, steps }]) => {
        const files = ["--setup", fileOf("setup.sh", setup), "--steps", fileOf("steps.sh", steps), "--out", `${directory}-${name}`];
        const args = ["dist/trimast.js", "try", ...own, ...flags, ...files, "--", process.execPath, program, name];
        return spawnSync(process.execPath, args, { stdio: "inherit" }).status;
      });
    return codes.length === names.length && codes.every((code) => code === 0);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}
