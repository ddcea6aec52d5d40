import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { sampleUnlessLong } from "../kit/long.ts";
import { apiFiles } from "./api.ts";
import { testFolder } from "./folder.ts";
import { SCENARIOS } from "./paths.ts";
import { parseScenario } from "./player/scenario.ts";

/** Only for these topics does kubectl 1.27 have different features or send different requests. Elsewhere only its wording differs. */
const PLAYED = ["apply", "auth", "describe", "discover", "events", "scale"].map((topic) => `k27-${topic}.a.scn`);

testFolder("kubectl-1.27", { files: sampleUnlessLong(PLAYED, ["k27-discover.a.scn"]) });

function commandsOf(folder: string, file: string): readonly string[] {
  const entries = parseScenario(readFileSync(join(SCENARIOS, folder, file), "utf8").replaceAll("k27", "kc"));
  return entries.flatMap((entry) => (entry.kind === "comment" ? [] : [[entry.text, ...entry.input].join("\n")]));
}

test.each(apiFiles("kubectl-1.27").filter((file) => !PLAYED.includes(file)))("%s only repeats commands of the folder kubectl", (file) => {
  const repeated = commandsOf("kubectl", file.replace("k27", "kc"));
  expect(commandsOf("kubectl-1.27", file).filter((command) => !repeated.includes(command))).toEqual([]);
});
