import { createHash } from "node:crypto";
import { type FileHandle, open, rename, rm } from "node:fs/promises";
import { MaintenanceService } from "../../../lib/wire/gen/etcd-rpc.ts";
import { type CallContext, isUnavailable } from "../../../store/etcd/api/index.ts";
import type { Client } from "../client.ts";
import { EXIT, failWith } from "../failure.ts";
import type { Command, Invocation } from "../invocation.ts";
import { type ByteString, encodeText } from "../syntax/byte-string.ts";

/** A snapshot ends with the SHA-256 of all that precedes it. */
const CHECKSUM_BYTES = 32;
/** A snapshot contains every secret. */
const OWNER_ONLY = 0o600;

/** Returns the server's version. */
async function download(client: Client, context: CallContext, file: FileHandle): Promise<string> {
  const openStream = async () => {
    const stream = client.api.calls.serverStream(MaintenanceService.snapshot, context, {});
    return { stream, first: await stream.next() };
  };
  const { stream, first } = await client.retry(client.timed(), isUnavailable, openStream);
  const hash = createHash("sha256");
  let tail = Buffer.alloc(0);
  for (let chunk = first; !chunk.done; chunk = await stream.next()) {
    await file.appendFile(chunk.value.blob);
    const unhashed = Buffer.concat([tail, chunk.value.blob]);
    hash.update(unhashed.subarray(0, -CHECKSUM_BYTES));
    tail = unhashed.subarray(-CHECKSUM_BYTES);
  }
  if (first.done || !hash.digest().equals(tail)) throw new Error("the snapshot's sha256 checksum is missing or wrong");
  await file.sync();
  return first.value.version;
}

/** The file gets its name only when it is complete, so a failure never damages an earlier snapshot. */
async function saveTo(invocation: Invocation, path: ByteString): Promise<string> {
  const { endpoints, isLocal } = await invocation.target();
  if (!isLocal && endpoints.length !== 1)
    throw new Error(`snapshot must be requested to one selected node, not multiple [${endpoints.join(" ")}]`);
  const client = await invocation.connect();
  const partPath = Buffer.from(`${path}.part`, "latin1");
  // A file that exists would keep its mode.
  await rm(partPath, { force: true });
  const file = await open(partPath, "wx", OWNER_ONLY);
  try {
    const context = invocation.line.has("command-timeout") ? client.timed() : client.context;
    const version = await download(client, context, file).finally(() => file.close());
    await rename(partPath, Buffer.from(path, "latin1"));
    return version;
  } finally {
    await rm(partPath, { force: true });
  }
}

async function save(invocation: Invocation): Promise<void> {
  const [path] = invocation.expectArgs("filename");
  await invocation.target();
  const version = await saveTo(invocation, path).catch(failWith(EXIT.interrupted));
  invocation.out.line(`Snapshot saved at ${path}`);
  if (version !== "") invocation.out.line(`Server version ${encodeText(version)}`);
}

export const SNAPSHOT_COMMAND: Command = {
  summary: "Save a snapshot; trimast snapshot also inspects and restores one",
  subcommands: { save: { usage: "<filename>", summary: "Save a snapshot of one member to a file", run: save } },
};
