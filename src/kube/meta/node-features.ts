/**
 * What kubelets of some releases cannot do. Nodes name those that they can in `status.declaredFeatures`, and a pod that needs one goes to no other
 * node. Source: component-helpers/nodedeclaredfeatures of Kubernetes 1.37, without the features whose gates are off.
 */
export const NODE_FEATURES = {
  webSockets: "ExtendWebSocketsToKubelet",
  resizesPods: "InPlacePodLevelResourcesVerticalScaling",
  resizesInitContainers: "InPlacePodVerticalScalingInitContainers",
  restartsAll: "RestartAllContainersOnContainerExits",
} as const;
/** Features of nodes that this program runs. The API accepts them in this order only. */
export const OWN_NODE_FEATURES: readonly string[] = Object.values(NODE_FEATURES).sort();
