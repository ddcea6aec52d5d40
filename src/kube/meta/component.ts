/** Masters and nodes send this header, so that `trimast run --chaos` does not count their requests as the command's. It grants nothing. */
export const COMPONENT_HEADER = "trimast-component";
