/** The systemd unit does not restart the service after exit code 78 (EX_CONFIG). */
export const EXIT = { done: 0, failed: 1, usage: 2, notReady: 3, quorumLost: 4, locked: 5, noRestart: 78, interrupted: 130 } as const;
export type ExitCode = (typeof EXIT)[keyof typeof EXIT];
