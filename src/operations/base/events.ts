/** An operation calls this for each step that its caller may want to show. It must not throw. */
export type Report<Event> = (event: Event) => void;

/** The operation goes on, but the user should know this. */
export interface Warning {
  readonly kind: "warning";
  readonly text: string;
}
