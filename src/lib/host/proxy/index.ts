export { configuredProxy, type Protocol, proxyExceptions, proxyFor, type Variables } from "./variables.js";
