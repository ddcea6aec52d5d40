import { callerByCertificate } from "./credentials.ts";
import type { Access } from "./types.ts";

const MASTERS = "system:masters";
/** As the apiservers' certificate for what they ask nodes says. */
export const APISERVER = "kube-apiserver-kubelet-client";

/** For a server without an API to ask: only apiservers and administrators have access, by their certificates. */
export const apiserverAlone: Access = {
  identify: async (request) => callerByCertificate(request, Date.now(), undefined),
  allows: async ({ name, groups }) => name === APISERVER || groups.includes(MASTERS),
};
