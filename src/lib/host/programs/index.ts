export { type Child, hasEnded, type PipedChild, signalChild, startChild, startProgram, waitForEnd, whyNotStarted } from "./child.ts";
export { findCommand, findProgram } from "./find-program.ts";
export { notInstalled, packageOf } from "./packages.ts";
export { ProgramError, type ProgramResult } from "./program-error.ts";
export { type ProgramOptions, runProgram, tryProgram } from "./run-program.ts";
export { findCwdReplacement } from "./working-directory.ts";
