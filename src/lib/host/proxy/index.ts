export { buildNoProxyVariables, configuredProxy, type Environment, type Protocol, proxyAdvice, proxyFor } from "./variables.ts";
