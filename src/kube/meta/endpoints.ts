/** Annotation of endpoints: when the pod or the service changed that they follow. */
export const TRIGGER_TIME = "endpoints.kubernetes.io/last-change-trigger-time";

/** On the EndpointSlice default/kubernetes, if it lists the masters' own addresses: the URL that they share. */
export const FRONT_ANNOTATION = "trimast.dev/front";
