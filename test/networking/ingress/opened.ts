import type { Backend, Directions, Received } from "../../../src/networking/ingress/front/index.ts";
import type { HttpFront } from "../../../src/networking/ingress/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";

type Entrance = Parameters<HttpFront["open"]>[0];
export interface Served extends Pick<Entrance, "certificate"> {
  /** undefined: there is none. */
  route(request: Received): Backend | undefined;
  readonly more?: Partial<Extract<Directions, { kind: "forward" }>>;
}

/** Opens a port of each kind on this machine. */
export async function opened(front: HttpFront, served: Served): Promise<{ readonly http: number; readonly https: number }> {
  const direct = (request: Received): Directions => {
    const to = served.route(request);
    const { authority, path } = request.target;
    return to === undefined
      ? { kind: "refuse", status: 404, text: "no Ingress has this host and path\n" }
      : { kind: "forward", to, authority, path, request: [], response: [], mirrors: [], timeoutMs: undefined, ...served.more };
  };
  const open = async (isSecure: boolean): Promise<number> => {
    const at = { address: "127.0.0.1", port: 0 };
    return (await front.open({ ...served, direct, isSecure }, (accept) => machineNetwork().listen(at, accept))).port;
  };
  const [http, https] = await Promise.all([open(false), open(true)]);
  return { http, https };
}
