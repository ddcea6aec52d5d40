export { isCredentialName, withoutSecrets } from "./arguments.ts";
export {
  carriesSecrets,
  HIDDEN,
  hideContainerInputs,
  hideSecretValues,
  isPrivateKind,
  isPrivateResource,
  isSecretField,
  isStoredSecret,
  quotesContainerInputs,
  withheldMessage,
  withoutSecretQuery,
} from "./objects.ts";
export { SecretValues } from "./text.ts";
