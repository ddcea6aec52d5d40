export { ensureIngressClass } from "./class.ts";
export { HttpFront } from "./front/index.ts";
export { IngressController, type IngressOptions } from "./ingress.ts";
