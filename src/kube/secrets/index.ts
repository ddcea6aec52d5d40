export { isCredentialName, withoutSecrets } from "./arguments.js";
export {
  carriesSecrets,
  HIDDEN,
  hideSecretValues,
  isPrivateKind,
  isPrivateResource,
  isSecretField,
  isStoredSecret,
  withheldMessage,
  withoutSecretQuery,
} from "./objects.js";
export { SecretValues } from "./text.js";
