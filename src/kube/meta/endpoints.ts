/** Annotation of endpoints: when the pod or the service changed that they follow. */
export const TRIGGER_TIME = "endpoints.kubernetes.io/last-change-trigger-time";

/** If the EndpointSlice default/kubernetes lists the masters' own addresses, this annotation holds the URL that they share. */
export const FRONT_ANNOTATION = "trimast.dev/front";
