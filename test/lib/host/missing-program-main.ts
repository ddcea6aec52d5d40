import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { runProgram, signalChild, startChild } from "../../../src/lib/host/programs/index.ts";
import { SocketSource } from "../../../src/networking/network/socket-source.ts";
import { superviseContainer } from "../../../src/node/containers/conmon.ts";
import { holdNamespaces } from "../../../src/node/containers/held/index.ts";

/** `STEP DIRECTORY`: does what needs a program, and prints why it can't. */
const [, , step, directory = ""] = process.argv;
const BESIDE = { conmon: "conmon", exits: `${directory}/exits`, sockets: `${directory}/sockets` };
const CONTAINER = { id: "one", bundle: directory, logPath: undefined, stdin: false, stdinOnce: false, tty: false };

const STEPS: Readonly<Record<string, () => Promise<unknown>>> = {
  signal: async () => {
    const child = startChild("no-such-program", [], { stdio: "ignore" });
    signalChild(child, "SIGKILL");
    await new Promise((resolve) => child.once("close", resolve));
    throw new Error("still here");
  },
  hold: () => holdNamespaces(directory, createNodeClock()),
  supervise: () => superviseContainer(CONTAINER, { path: "runc", arguments: [] }, BESIDE),
  run: () => runProgram("nft", ["--version"]),
  socket: () => new SocketSource(["nsenter", "--target=1"]).make("tcp", { address: "127.0.0.1", port: 0 }),
};
const why = await STEPS[step ?? ""]?.().then(
  () => "nothing was missing",
  (error: Error) => error.message,
);
process.stdout.write(`${why}\n`, () => process.exit(0));
