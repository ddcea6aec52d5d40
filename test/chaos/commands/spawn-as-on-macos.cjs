// On macOS, libuv clears O_NONBLOCK on every descriptor that a child inherits. On Linux it does so only for the three standard streams,
// so this preload first passes each further descriptor to another program as its standard input.
const { ChildProcess, spawnSync } = require("node:child_process");

const { spawn } = ChildProcess.prototype;
ChildProcess.prototype.spawn = function (options) {
  for (const stream of Array.isArray(options.stdio) ? options.stdio.slice(3) : []) {
    const fd = stream?.fd ?? stream;
    if (typeof fd === "number") spawnSync("true", { stdio: [fd, "ignore", "ignore"] });
  }
  return spawn.call(this, options);
};
