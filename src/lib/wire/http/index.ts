export { type AnswerHandlers, HttpClientSession, type HttpRequest, type RequestToSend } from "./client.ts";
export { HttpExchange, type HttpHandler, type Part, UNHEARD, WholeBody } from "./exchange.ts";
export { type HttpHead, headOf } from "./head.ts";
export { judgePage, type PagePolicy, type PageRequest, type PageVerdict } from "./pages.ts";
export { HttpServerSession } from "./session.ts";
