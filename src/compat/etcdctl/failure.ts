/** etcdctl's exit codes. It ends with 2 after a panic too, such as for an unknown operator in a comparison. */
export const EXIT = { done: 0, error: 1, badConnection: 2, invalidInput: 3, badFeature: 4, interrupted: 5, badArgs: 128 } as const;

/** Ends a command with a message on standard error. */
export class CommandFailure extends Error {
  override readonly name = "CommandFailure";
  readonly exitCode: number;
  constructor(exitCode: number, message: string, options?: ErrorOptions) {
    super(message, options);
    this.exitCode = exitCode;
  }
}

export const badArgs = (message: string): CommandFailure => new CommandFailure(EXIT.badArgs, message);
export const invalidInput = (message: string): CommandFailure => new CommandFailure(EXIT.invalidInput, message);
export const badFeature = (message: string): CommandFailure => new CommandFailure(EXIT.badFeature, message);

export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** Returns a rejection handler that gives an error of the store the exit code that etcdctl has for it in this command. */
export const failWith =
  (exitCode: number, prefix = "") =>
  (cause: unknown): never => {
    throw new CommandFailure(exitCode, `${prefix}${messageOf(cause)}`, { cause });
  };
