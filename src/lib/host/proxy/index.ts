export { buildNoProxyVariables, configuredProxy, type Environment, type Protocol, proxyFor } from "./variables.js";
