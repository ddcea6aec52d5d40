/**
 * Returns a click handler that ignores the second half of a double click. That would repeat the action, confirm a warning that the user has not
 * read, or hit the button that has taken the first one's place, such as Uncordon after Cordon.
 */
export const singleClick =
  (act: () => unknown) =>
  ({ detail: clickCount }: MouseEvent): void => {
    if (clickCount <= 1) act();
  };
