import { expect, test } from "vitest";
import { IS_LONG_RUN } from "../kit/long.ts";
import { seedsOf } from "../kit/seeds.ts";
import { violation } from "../kit/violation.ts";
import { runVolumesChaos } from "./volumes/run.ts";
import { broken, shared } from "./volumes/witness.ts";

test("what must never be is found", () => {
  const facts = {
    claims: new Map([
      ["n/a", new Set(["v", "w"])],
      ["n/b", new Set(["w"])],
      ["n/c", new Set<string>()],
    ]),
    volumes: new Map([["w", "n2"]]),
    pods: [{ name: "p", claims: ["n/b", "n/c"], nodes: new Set(["n1"]) }],
  };
  expect(broken(facts)).toEqual([
    "claim n/a had the volumes v and w",
    "pod p ran on n1, its volume w is on n2",
    "pod p ran on n1, and its claim n/c never had a volume",
  ]);
  const claim = (name: string, phase: string) => ({ metadata: { namespace: "n", name }, spec: { volumeName: "v" }, status: { phase } });
  expect(shared([claim("a", "Bound"), claim("b", "Lost")] as never)).toEqual(["claim n/b is lost", "volume v has the claims n/a and n/b"]);
});

if (IS_LONG_RUN)
  test.each(seedsOf("volumes"))(
    "seed %i: volumes and claims stay pairs, and pods run where their volumes are, while masters die",
    async (seed) => {
      const times = { durationMs: 0, faultsMin: 3, harmMs: 400, calmMs: 1_000, settleMs: 180_000 };
      const report = await runVolumesChaos({ seed, nodes: 4, volumesEach: 20, live: 20, ...times, progress: () => {} });
      console.log(JSON.stringify(report));
      expect(report.broken, violation(report.broken.join("\n"))).toEqual([]);
      expect(report.unsettled).toEqual([]);
      expect(report.podsPlaced).toBeGreaterThan(20);
    },
    600_000,
  );
