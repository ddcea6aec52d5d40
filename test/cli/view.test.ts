// Needs Unix: it listens on a Unix socket.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, test } from "vitest";
import { serveControl } from "../../src/cluster/control/index.ts";
import { statusOf } from "../../src/cluster/members/index.ts";

test("a master on a busy machine, which takes a second to answer, is not taken for one that is lost", async () => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-view-"));
  const socket = join(directory, "s");
  const server = await serveControl(socket, {
    "GET /status": async () => {
      await new Promise((done) => setTimeout(done, 1_000));
      return { name: "m1" };
    },
  });
  try {
    expect(await statusOf({ socket })).toEqual({ name: "m1" });
  } finally {
    await server.close();
    rmSync(directory, { recursive: true, force: true });
  }
});
