/**
 * The cluster's own components send this header, so that fault injection does not mistake their requests for those of
 * the program under test. It grants no permissions.
 */
export const COMPONENT_HEADER = "trimast-component";
