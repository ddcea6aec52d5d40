import { type IngressClass, RESOURCES } from "../../kube/api/index.ts";
import { isAlreadyExists, isNotFound, type RestClient } from "../../kube/client/index.ts";
import { INGRESS_CLASS } from "../../kube/meta/index.ts";

const CONTROLLER = "trimast.dev/ingress";
const DEFAULT_CLASS_ANNOTATION = "ingressclass.kubernetes.io/is-default-class";

/** Creates the IngressClass `trimast` if it is missing. It is marked as the default if there is no other class. */
export async function ensureIngressClass(client: RestClient): Promise<void> {
  const classes = client.resource<IngressClass>(RESOURCES.ingressClasses);
  try {
    await classes.get(INGRESS_CLASS);
  } catch (error) {
    if (!isNotFound(error)) throw error;
    const { items } = await classes.listAll();
    const annotations = items.length === 0 ? { [DEFAULT_CLASS_ANNOTATION]: "true" } : {};
    await classes.create({ metadata: { name: INGRESS_CLASS, annotations }, spec: { controller: CONTROLLER } }).catch((failure: unknown) => {
      // The previous controller leader may have just created it.
      if (!isAlreadyExists(failure)) throw failure;
    });
  }
}
