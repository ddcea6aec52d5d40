// This preload moves each master of `trimast up` into its Unix group. A master's only argument is a file that is named after it.
const name = require("node:path").basename(process.argv[2] ?? "", ".json");
const group = JSON.parse(process.env.GROUPS_OF_MASTERS)[name];
if (group !== undefined && require("node:worker_threads").isMainThread) process.setgid(group);
