/** Matches a line of a run's log that the controller printed, and captures its text. */
const PROGRAM_LINE = /^ *[\d.]+ program {3}(.*)/;

const STACK_TRACE_MARKS = {
  python: /Traceback \(most recent call last\)/,
  go: /goroutine \d+ \[running\]/,
  rust: / panicked at /,
  javaAndNode: /^(?:\t| {4})at .*:\d/,
};

/** Returns whether the controller printed a stack trace. Frameworks catch a handler's exception, so this may be the only sign of it. */
export function hasStackTrace(log: string): boolean {
  const output = log.split("\n").flatMap((line) => PROGRAM_LINE.exec(line)?.[1] ?? []);
  return output.some((line) => Object.values(STACK_TRACE_MARKS).some((mark) => mark.test(line)));
}
