// npm runs this before the first build. It is JavaScript, because it must explain itself on a Node.js that cannot run TypeScript.
import { readFileSync } from "node:fs";

const { engines } = JSON.parse(readFileSync(new URL("../package.json", import.meta.url), "utf8"));
const least = engines.node.replace(">=", "");

if (process.versions.node.localeCompare(least, "en", { numeric: true }) < 0) {
  console.error(`Trimast needs Node.js ${least} or later, and this is ${process.versions.node}. Install it, then run npm ci again.`);
  process.exit(1);
}
