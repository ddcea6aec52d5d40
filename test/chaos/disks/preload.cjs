// Loaded into a process under test with NODE_OPTIONS=--require. It names each call of node:fs and LevelDB that touches the data directory
// ("install: rename backend/CURRENT.tmp"), reports the names on descriptor 3, and kills the process at a step that the plan names.
// Phases are inferred from the calls themselves, so the product needs no hooks and new steps are found without a list.
const fs = require("node:fs");
const net = require("node:net");
const { relative, resolve, sep } = require("node:path");

const REPORT_FD = 3;
/** Occurrences of one step that are reported for each plan; steps.ts never asks for a later one. */
const REPORTS_MAX = 4;
const { readFileSync, writeSync } = fs;
const settings = JSON.parse(process.env.CHAOS_STEPS ?? "null");

/** `successor` is the database of a snapshot that is being received, or installed from the sync of its directory until it has been loaded. */
const seen = { isServing: false, databases: new Set(), successor: undefined, isInstalling: false };
const paths = new Map();
let plan = { text: "", counts: new Map() };

/** A step has the same name in both layouts of a member's directory. */
const storePathOf = (path) => relative(settings.root, path).replace(/^member(\/|$)/, "");

function phaseOf(operation, path) {
  if (settings.command !== undefined) return settings.command;
  if (path.includes(".damaged-")) return "repair";
  if (seen.isInstalling) return "install";
  if (seen.successor !== undefined && `${path}${sep}`.startsWith(`${seen.successor}${sep}`)) return "receive";
  if (!seen.isServing) return "start";
  if (operation === "compact") return "defragment";
  if (operation === "scan") return "send";
  return storePathOf(path).startsWith("backend") ? "checkpoint" : "log";
}

/** Numbers become N. LevelDB's files count as one, since folders are removed and synced file by file. */
function patternOf(path) {
  const pattern = storePathOf(path).replace(/[0-9a-f]{16}|(?<!promise\.|m)\d+/g, "N");
  return pattern.replace(/gen-N\/.+/, "gen-N/*") || ".";
}

/** Returns the plan's kill if this is its step. The plan is read each time, so that a running process can be given one. */
function reach(operation, path, target) {
  const name = `${phaseOf(operation, target ?? path)}: ${operation} ${patternOf(path)}`;
  const text = readFileSync(settings.planFile, "utf8");
  if (text !== plan.text) plan = { text, kill: JSON.parse(text).kill, counts: new Map() };
  const count = (plan.counts.get(name) ?? 0) + 1;
  plan.counts.set(name, count);
  if (count <= REPORTS_MAX) writeSync(REPORT_FD, `seen ${count} ${name}\n`);
  return plan.kill?.occurrences[name] === count ? { ...plan.kill, step: name, occurrence: count } : undefined;
}

function die(kill) {
  writeSync(REPORT_FD, `killed ${kill.occurrence} ${kill.step}\n`);
  process.kill(process.pid, "SIGKILL");
}

/** Makes the call, and dies before it, during it or after it. */
function callOrDie(kill, call, args) {
  if (kill === undefined) return call(args);
  if (kill.when === "before") return die(kill);
  const end = () => die(kill);
  const hasCallback = typeof args.at(-1) === "function";
  const result = call(hasCallback ? [...args.slice(0, -1), end] : args);
  if (kill.when === "during") {
    // The thread pool goes on with the call while this thread sleeps.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, kill.delayMs);
    return end();
  }
  if (result instanceof Promise) return result.then(end, end);
  return hasCallback ? result : end();
}

/** The path in the data directory that an argument names, directly or as a descriptor. */
function pathOf(argument) {
  if (typeof argument === "number") return paths.get(argument);
  // A recursive removal names the files in a folder by Buffers.
  if (Buffer.isBuffer(argument)) return pathOf(argument.toString());
  if (typeof argument !== "string") return undefined;
  const reopened = /^\/proc\/self\/fd\/(\d+)$/.exec(argument);
  if (reopened !== null) return paths.get(Number(reopened[1]));
  const path = resolve(argument);
  return `${path}${sep}`.startsWith(`${settings.root}${sep}`) ? path : undefined;
}

/** Keeps `paths` true through open, close and rename. */
function callAndTrack(original, operation, path, args) {
  if (operation === "rename") for (const [fd, old] of paths) if (old === path) paths.set(fd, pathOf(args[1]));
  if (operation !== "open") return original(...args);
  const remember = (fd) => typeof fd === "number" && paths.set(fd, path);
  const callback = args.at(-1);
  if (typeof callback === "function") {
    return original(...args.slice(0, -1), (error, fd) => {
      remember(fd);
      callback(error, fd);
    });
  }
  const result = original(...args);
  remember(result);
  return result;
}

function wrapFileCall(owner, name, operation) {
  const original = owner[name];
  if (original === undefined) return;
  owner[name] = (...args) => {
    const path = pathOf(args[0]);
    if (operation === "close") paths.delete(args[0]);
    if (path === undefined || operation === "close") return original(...args);
    if (operation === "open" && path === seen.successor) seen.isInstalling = true;
    const kill = reach(operation, path, operation === "rename" ? pathOf(args[1]) : undefined);
    return callOrDie(kill, (given) => callAndTrack(original, operation, path, given), args);
  };
  for (const symbol of Object.getOwnPropertySymbols(original)) owner[name][symbol] = original[symbol];
}

function wrapFiles() {
  const writes = ["write", "writeFile", "copyFile", "ftruncate", "fsync", "fdatasync", "mkdir", "rename", "link", "rm", "rmdir", "unlink"];
  for (const operation of ["open", "close", "readFile", ...writes]) {
    wrapFileCall(fs, operation, operation);
    wrapFileCall(fs, `${operation}Sync`, operation);
    wrapFileCall(fs.promises, operation, operation);
  }
}

/** `before` sees the object first, and `after` the result. */
function wrapMethod(owner, name, { operation, locationOf, before, after }) {
  const original = owner[name];
  owner[name] = function (...args) {
    const path = pathOf(locationOf(this));
    if (path === undefined) return original.apply(this, args);
    before?.(path);
    const result = callOrDie(reach(operation, path), (given) => original.apply(this, given), args);
    after?.(path);
    return result;
  };
}

function wrapLevel() {
  const { ClassicLevel } = require("classic-level");
  const ofDatabase = (database) => database.location;
  const ofPart = (part) => part.db.location;
  const opening = (path) => {
    if (seen.databases.size > 0) seen.successor = path;
    seen.databases.add(path);
  };
  const endSnapshot = (path) => {
    if (path === seen.successor) Object.assign(seen, { successor: undefined, isInstalling: false });
  };
  const closing = (path) => {
    seen.databases.delete(path);
    endSnapshot(path);
  };
  const loading = (path) => seen.isInstalling && endSnapshot(path);
  const { prototype: batch } = require("classic-level/chained-batch").ChainedBatch;
  const { prototype: iterator } = require("classic-level/iterator").Iterator;
  wrapMethod(ClassicLevel.prototype, "_open", { operation: "open-database", locationOf: ofDatabase, before: opening });
  wrapMethod(ClassicLevel.prototype, "_close", { operation: "close-database", locationOf: ofDatabase, after: closing });
  wrapMethod(ClassicLevel.prototype, "_getMany", { operation: "read-packs", locationOf: ofDatabase });
  wrapMethod(ClassicLevel.prototype, "compactRange", { operation: "compact", locationOf: ofDatabase });
  wrapMethod(batch, "_write", { operation: "write-batch", locationOf: ofPart });
  wrapMethod(iterator, "_nextv", { operation: "scan", locationOf: ofPart, after: loading });
}

/** The start is over when the client port opens. */
function wrapListen() {
  const { listen } = net.Server.prototype;
  net.Server.prototype.listen = function (...args) {
    if ((args[0]?.port ?? args[0]) === settings.clientPort) seen.isServing = true;
    return listen.apply(this, args);
  };
}

if (settings !== null) {
  // Threads and child processes have no descriptor to report on.
  delete process.env.CHAOS_STEPS;
  wrapFiles();
  wrapLevel();
  wrapListen();
}
