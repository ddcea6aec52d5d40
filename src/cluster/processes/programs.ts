/** The entry point of each process and thread, below `src`. The build writes each into `dist` as NAME.js. */
export const PROGRAMS = {
  trimast: "cli/main.ts",
  "master-process": "master/process/main.ts",
  "component-process": "node/process/component-process.ts",
  "supervisor-process": "cluster/processes/supervisor-process.ts",
  "relay-process": "testing/relay/relay-process.ts",
  keeper: "cli/try/keeper-process.ts",
  "api-thread": "master/process/api/api-thread.ts",
  "bcrypt-thread": "master/process/auth/bcrypt-thread.ts",
} as const;

export type Program = keyof typeof PROGRAMS;
