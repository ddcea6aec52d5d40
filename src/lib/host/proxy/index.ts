export { buildNoProxyVariables, configuredProxy, type Protocol, proxyFor, type Variables } from "./variables.js";
