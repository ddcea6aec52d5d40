import { PLANTED, PROVEN } from "./bounds.ts";
import { explore } from "./explore.ts";

if (process.argv.length > 2) throw new Error("npm run floor takes no arguments: its bounds are in test/sim/floor/bounds.ts");

for (const [bug, bounds] of Object.entries(PLANTED)) {
  const { states, violation } = explore(bounds, { [bug]: true });
  console.log(`planted ${bug}, ${states} states: ${violation?.split("\n")[0] ?? "NOT FOUND"}`);
  if (violation === undefined) process.exitCode = 1;
}
for (const [name, bounds] of Object.entries(PROVEN)) {
  const { states, violation } = explore(bounds);
  console.log(`${name}, ${states} states: ${violation ?? "no committed entry is lost"}`);
  if (violation !== undefined) process.exitCode = 1;
}
