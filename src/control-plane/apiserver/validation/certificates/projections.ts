import { encodeJson, invalid, type JsonObject, required } from "../../../../kube/meta/index.ts";
import { invalidSelector, selectorValue } from "../shared/internal-form.ts";
import { selectorErrors } from "../shared/labels.ts";
import { nonReserved } from "../shared/paths.ts";
import { child, field, optionalText, optionalWhole, text, textEntries } from "../shared/read.ts";
import { type Errors, NONE, oneOf } from "../shared/rules.ts";
import { POD_CERTIFICATE_SECONDS_MIN } from "./limits.ts";
import { maxLifetimeSeconds, userAnnotationErrors } from "./pod-certificate-request.ts";
import { signerNameErrors } from "./signer-name.ts";
import { trustBundleNameErrors } from "./trust-bundle.ts";

const KEY_TYPES = ["RSA3072", "RSA4096", "ECDSAP256", "ECDSAP384", "ECDSAP521", "ED25519"];
const CERTIFICATE_FILES = ["credentialBundlePath", "keyPath", "certificateChainPath"];

/** Records a file of the volume, and returns an error if another source already has it. */
type ClaimFile = (file: string, shownValue: string) => Errors;

/** The error prints the projection as Kubernetes' internal type has it. */
function ambiguousBundleErrors(projection: JsonObject, path: string): Errors {
  const json = (name: string): string => encodeJson(field(projection, name) ?? null);
  const selector = selectorValue(child(projection, "labelSelector"));
  const value = `{"Name":${json("name")},"SignerName":${json("signerName")},"LabelSelector":${selector},"Optional":${json("optional")},"Path":${json("path")},"User":null}`;
  return [{ ...invalid(path, null, "only one of name and signerName may be used"), value }];
}

function bundleSelectionErrors(projection: JsonObject, path: string): Errors {
  const [name, signerName, selector] = [
    optionalText(projection, "name"),
    optionalText(projection, "signerName"),
    child(projection, "labelSelector"),
  ];
  if (name !== undefined && signerName !== undefined) return ambiguousBundleErrors(projection, path);
  if (signerName !== undefined) {
    return [
      ...(signerName === "" ? [required(`${path}.signerName`, "must be a valid signer name")] : NONE),
      ...signerNameErrors(`${path}.signerName`, signerName),
      ...selectorErrors(selector, `${path}.labelSelector`),
    ];
  }
  if (name === undefined) return [required(path, "either name or signerName must be specified")];
  const impliedSigner = name.split(":").slice(0, -1).join("/");
  return [
    ...(name === "" ? [required(`${path}.name`, "must be a valid object name")] : NONE),
    ...trustBundleNameErrors(impliedSigner, name, false).map((message) =>
      invalid(`${path}.name`, name, `not a valid clustertrustbundlename: ${message}`),
    ),
    ...(selector === undefined
      ? NONE
      : [invalidSelector(`${path}.labelSelector`, selector, "labelSelector must be unset if name is specified")]),
  ];
}

function trustBundleErrors(projection: JsonObject, path: string, claimFile: ClaimFile): Errors {
  const file = text(projection, "path");
  return [
    ...bundleSelectionErrors(projection, path),
    ...(file === "" ? [required(`${path}.path`)] : nonReserved(`${path}.path`, file)),
    ...claimFile(file, file),
  ];
}

function expirationErrors(projection: JsonObject, path: string): Errors {
  const seconds = optionalWhole(projection, "maxExpirationSeconds");
  const max = maxLifetimeSeconds(text(projection, "signerName"));
  if (seconds === undefined || (seconds >= POD_CERTIFICATE_SECONDS_MIN && seconds <= max)) return NONE;
  const limit = seconds > max ? `<= ${max}` : `>= ${POD_CERTIFICATE_SECONDS_MIN}`;
  return [invalid(`${path}.maxExpirationSeconds`, seconds, `if provided, maxExpirationSeconds must be ${limit}`)];
}

function podCertificateErrors(projection: JsonObject, path: string, claimFile: ClaimFile): Errors {
  const files = CERTIFICATE_FILES.map((name) => ({ name, file: text(projection, name) })).filter(({ file }) => file !== "");
  return [
    ...signerNameErrors(`${path}.signerName`, text(projection, "signerName")),
    ...userAnnotationErrors(`${path}.userAnnotations`, textEntries(projection, "userAnnotations")),
    ...oneOf(`${path}.keyType`, text(projection, "keyType"), KEY_TYPES),
    ...expirationErrors(projection, path),
    ...files.flatMap(({ name, file }) => [...nonReserved(`${path}.${name}`, file), ...claimFile(file, file)]),
    ...(files.length === 0 ? [required(path, "specify at least one of credentialBundlePath, keyPath, and certificateChainPath")] : NONE),
  ];
}

/** Checks the `clusterTrustBundle` and the `podCertificate` of one source of a projected volume. */
export function certificateProjectionErrors(source: JsonObject, path: string, claimFile: ClaimFile): Errors {
  const [bundle, certificate] = [child(source, "clusterTrustBundle"), child(source, "podCertificate")];
  return [
    ...(bundle === undefined ? NONE : trustBundleErrors(bundle, `${path}.clusterTrustBundle`, claimFile)),
    ...(certificate === undefined ? NONE : podCertificateErrors(certificate, `${path}.podCertificate`, claimFile)),
  ];
}

/** Lists the files of these two projections, for the warning about overlapping paths. */
export function certificateProjectionFiles(source: JsonObject): readonly { readonly path: string; readonly source: string }[] {
  const [bundle, certificate] = [child(source, "clusterTrustBundle"), child(source, "podCertificate")];
  if (bundle !== undefined)
    return [{ path: text(bundle, "path"), source: `ClusterTrustBundle "${text(bundle, "name") || text(bundle, "signerName")}"` }];
  return Object.entries({ certificateChainPath: "chain", keyPath: "key", credentialBundlePath: "credential bundle" })
    .map(([name, title]) => ({ path: text(certificate, name), source: `PodCertificate ${title}` }))
    .filter(({ path }) => path !== "");
}
