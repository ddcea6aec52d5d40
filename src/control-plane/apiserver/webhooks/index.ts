export { WebhookClient, type WebhookParts } from "./client.ts";
export { AnswerError, ConfiguredServer, type ServerAt } from "./configured-server.ts";
export type { NamedCredentials } from "./login.ts";
export { CallError, type Called, type ClientConfig, type Webhooks } from "./types.ts";
