// The build imports this first. With a Node.js that is too old, npm leaves out a native part of Vite, whose error then blames npm.
import { readFileSync } from "node:fs";

const { engines } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
const leastMajor = Number.parseInt(engines.node.replace(">=", ""), 10);

if (Number.parseInt(process.versions.node, 10) < leastMajor) {
  console.error(`Trimast needs Node.js ${leastMajor} or later, and this is ${process.versions.node}. Install it, then run npm ci again.`);
  process.exit(1);
}
