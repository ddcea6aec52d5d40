/**
 * An operation is the logic behind a CLI command, and prints nothing itself. It calls this progress callback for each
 * step that its caller may want to show. The callback must not throw.
 */
export type Report<Event> = (event: Event) => void;

/** A problem that does not stop the operation, but should be shown to the user. */
export interface Warning {
  readonly kind: "warning";
  readonly text: string;
}
