// Resizes a real cluster again and again, and kills masters at a random moment of each resize. Starting the masters and repeating the
// command must always reach the new size without force, and keep every acknowledged write.
import { setTimeout as sleep } from "node:timers/promises";
import { listLiveMasters, signal } from "../../src/cluster/directory/index.ts";
import { seededRandom } from "../../src/lib/base/index.ts";
import { Workshop } from "../kit/command-line.ts";

/** Shrinking to one master is the hard case, so it comes most often. */
const SIZES = [1, 3, 1, 3, 1, 3, 1, 3, 5, 3];
const REPEATS_MAX = 3;
const FIRST_GUESS_MS = 8_000;
const SPAN_GROWTH = 1.2;

export interface ResizesOptions {
  readonly seed: number;
  readonly repeats: number;
  readonly progress: (line: string) => void;
}

/**
 * Rejects at the first resize that does not end. A resize that ends before its kill does not count. Resolves with the number of resizes
 * that failed at first.
 */
export async function runKilledResizes({ seed, repeats, progress }: ResizesOptions): Promise<number> {
  const random = seededRandom(seed);
  const at = new Workshop();
  const run = (...args: string[]) => at.run([...args, "--data-dir", "data"], { env: {} });
  const done = (...args: string[]) => at.done(...args, "--data-dir", "data");
  /** The kill falls within this time. It grows with each kill, until a resize ends first and shows how long it takes. */
  const spansMs = new Map<number, number>();
  let [killed, interrupted] = [0, 0];
  try {
    await done("up", "--detach", "--roles", "store", "--ports", "auto", "--no-context");
    for (let round = 0; killed < repeats; round++) {
      const size = SIZES[round % SIZES.length] ?? 1;
      await done("kv", "put", `round/${round}`, "kept", "--timeout", "60s");
      const spanMs = spansMs.get(size) ?? FIRST_GUESS_MS;
      const beganMs = performance.now();
      const first = run("resize", `${size}`);
      const isRunning = await Promise.race([first.then(() => false), sleep(random.below(Math.round(spanMs)), true)]);
      const tookMs = performance.now() - beganMs;
      spansMs.set(size, isRunning ? spanMs * SPAN_GROWTH : tookMs);
      if (isRunning) {
        const masters = listLiveMasters(at.clusterFile("data"));
        const choices = [masters, masters.filter(({ name }) => name === "m1"), masters.slice(random.below(masters.length)).slice(0, 1)];
        const victims = choices[random.below(choices.length)] ?? [];
        for (const victim of victims) signal(victim, "SIGKILL");
        progress(
          `kill ${++killed} of ${repeats}: ${victims.map(({ name }) => name).join(" ")}, ${Math.round(tookMs)} ms into resize ${size}`,
        );
        // The operator does not wait until the command has given up.
        await run("start", "--all");
      }
      let result = await first;
      if (isRunning && result.code !== 0) interrupted++;
      for (let attempt = 0; attempt === 0 || result.code !== 0; attempt++) {
        if (attempt === REPEATS_MAX) throw new Error(`resize ${size} does not end: ${result.stderr}${(await run("status")).stdout}`);
        await run("start", "--all");
        result = await run("resize", `${size}`);
      }
      const { length } = at.clusterFile("data").spec.masters;
      if (length !== size) throw new Error(`resize ${size} has left ${length} masters`);
      const keys = (await done("kv", "get", "--prefix", "round/", "--keys-only", "--timeout", "60s")).match(/round\//g)?.length;
      if (keys !== round + 1) throw new Error(`${keys} of ${round + 1} writes are left`);
    }
    return interrupted;
  } finally {
    await at.close();
  }
}
