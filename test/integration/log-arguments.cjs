// Preloaded into Node.js processes. It appends the arguments of every process that they start to the file named by ARGUMENTS_LOG.
const childProcess = require("node:child_process");
const { appendFileSync } = require("node:fs");

const log = (args) => appendFileSync(process.env.ARGUMENTS_LOG, `${JSON.stringify(args)}\n`);
const { spawn } = childProcess.ChildProcess.prototype;
childProcess.ChildProcess.prototype.spawn = function (options) {
  log(options.args);
  return spawn.call(this, options);
};
for (const name of ["spawnSync", "execFileSync"]) {
  const original = childProcess[name];
  childProcess[name] = (program, args, ...rest) => {
    log([program, args]);
    return original(program, args, ...rest);
  };
}
require("node:module").syncBuiltinESMExports();
