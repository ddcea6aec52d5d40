export { isCredentialName, withoutSecrets } from "./arguments.ts";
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
} from "./objects.ts";
export { SecretValues } from "./text.ts";
