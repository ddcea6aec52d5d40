export { type Child, hasEnded, type PipedChild, signalChild, startChild, startProgram, waitForEnd, whyNotStarted } from "./child.js";
export { findCommand, findProgram } from "./find-program.js";
export { notInstalled, packageOf } from "./packages.js";
export { ProgramError, type ProgramResult } from "./program-error.js";
export { type ProgramOptions, runProgram, tryProgram } from "./run-program.js";
export { findCwdReplacement } from "./working-directory.js";
