// Runs in a network namespace of its own: asks a store on loopback from the namespace's other addresses, as its owner and as a stranger.
import { execFile } from "node:child_process";
import { mkdtempSync, rmSync } from "node:fs";
import { networkInterfaces, tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { promisify } from "node:util";

const { open } = await import(new URL("../../dist/lib/kv.js", import.meta.url).href);
const [node, stranger] = process.argv.slice(2);
const hasIpv6 = networkInterfaces().lo.some(({ address }) => address === "2001:db8::10");
const CASES = [
  { listen: "127.0.0.1", host: "127.0.0.1", localAddress: "127.0.0.9" },
  { listen: "127.0.0.1", host: "127.0.0.1", localAddress: "192.0.2.10" },
  { listen: "127.0.0.1", host: "::ffff:127.0.0.1", localAddress: "::ffff:192.0.2.10" },
  { listen: "[::1]", host: "::1", localAddress: "2001:db8::10" },
  { listen: "[::]", host: "127.0.0.1", localAddress: "192.0.2.10" },
].filter(({ listen, host }) => hasIpv6 || !`${listen}${host}`.includes(":"));

async function ask(options, uid) {
  const request = JSON.stringify({ ...options, path: "/health", headers: { host: "localhost" } });
  const script = `require("node:http").get(${request}, (r) => r.once("data", (body) => console.log(r.statusCode, r.statusCode === 200 ? "" : String(body))))`;
  return (await promisify(execFile)(node, ["-e", script], { uid, gid: uid, cwd: "/" })).stdout.trim();
}

/** The library serves other addresses than loopback only with TLS. */
async function openToAll(dataDir) {
  const program = fileURLToPath(new URL("../../dist/trimast.js", import.meta.url));
  const run = (...args) => promisify(execFile)(process.execPath, [program, ...args, "--data-dir", dataDir]);
  await run("up", "--detach", "--masters", "1", "--roles", "store", "--open-store", "::");
  return { close: () => run("down") };
}

for (const { listen, ...from } of CASES) {
  const dataDir = mkdtempSync(join(tmpdir(), "trimast-sources-"));
  const store = listen === "[::]" ? await openToAll(dataDir) : await open({ dataDir, listen: `${listen}:2379` });
  const options = { ...from, port: 2379 };
  console.log(`${from.localAddress} to ${listen}: owner ${await ask(options, 0)}, stranger ${await ask(options, Number(stranger))}`);
  await store.close();
  rmSync(dataDir, { recursive: true });
}
