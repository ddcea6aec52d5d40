export type { ListenAt, Listener } from "../../../lib/http/index.ts";
export { type ListenerOptions, listen } from "./listener.ts";
export type { AllowedPages } from "./pages.ts";
