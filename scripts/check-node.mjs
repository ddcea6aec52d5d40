// The build imports this first. With a Node.js that is too old, npm leaves out a native part of Vite, whose error then blames npm.
import { readFileSync } from "node:fs";

const { engines } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
const [major, minor] = process.versions.node.split(".").map(Number);

/** Understands the two forms that `engines` uses: `^20.19` and `>=22.12`. */
function allows(range) {
  const [least, leastMinor] = range.match(/\d+/g).map(Number);
  return major === least ? minor >= leastMinor : major > least && range.includes(">=");
}

if (!engines.node.split("||").some(allows)) {
  console.error(`Trimast needs Node.js ${engines.node}, and this is ${process.versions.node}. Install Node.js 24, then run npm ci again.`);
  process.exit(1);
}
