// Declarative rules have their own versions of the formats, which count bytes and word some errors differently.
import { invalid, tooLong } from "../../../../kube/meta/index.ts";
import { cIdentifier, dnsLabel, dnsSubdomain, type Format, qualifiedName } from "../formats/names.ts";
import { byteLength } from "../formats/text.ts";
import { DRIVER_BYTES_MAX, IDENTIFIER_BYTES_MAX, POOL_BYTES_MAX } from "../limits.ts";
import { type Errors, NONE, ofFormat } from "../shared/rules.ts";

export type StringFormat = (path: string, value: string) => Errors;

const countingBytes =
  (format: Format): Format =>
  (value) =>
    format(value).map((message) => message.replace(/^(must be no more than \d+) characters$/, "$1 bytes"));
const subdomain = countingBytes(dnsSubdomain);
const subdomainAfter =
  (prefix: string): Format =>
  (value) =>
    subdomain(value).map((message) => prefix + message);
const caselessSubdomain: Format = (value) =>
  subdomain(value.toLowerCase()).map((message) =>
    message.replace("a lowercase RFC", "an RFC").replace("lower case ", "").replace("'example.com'", "'Example.com'"),
  );
const limitBytes = (path: string, value: string, max: number): Errors => (byteLength(value) > max ? [tooLong(path, max)] : NONE);

export const shortName: StringFormat = (path, value) => ofFormat(path, value, countingBytes(dnsLabel));
export const longName: StringFormat = (path, value) => ofFormat(path, value, subdomain);
export const caselessLongName: StringFormat = (path, value) => ofFormat(path, value, caselessSubdomain);
export const labelKey: StringFormat = (path, value) => ofFormat(path, value, qualifiedName);

const UUID = /^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$/;
export const uuid: StringFormat = (path, value) =>
  UUID.test(value) ? NONE : [invalid(path, value, "must be a lowercase UUID in 8-4-4-4-12 format")];

export const poolName: StringFormat = (path, value) => [
  ...limitBytes(path, value, POOL_BYTES_MAX),
  ...value
    .split("/")
    .flatMap((segment, i) =>
      segment === "" ? invalid(path, value, `segment ${i}: must not be empty`) : ofFormat(path, segment, subdomainAfter(`segment ${i}: `)),
    ),
];

export const extendedResourceName: StringFormat = (path, value) =>
  [
    ...(value.includes("/") ? [] : ["a name must be a domain-prefixed path, such as 'example.com/my-prop'"]),
    ...(value.includes("kubernetes.io/") ? ['must not have "kubernetes.io/" domain'] : []),
    ...(value.startsWith("requests.") ? ['must not have "requests." prefix'] : []),
    ...qualifiedName(`requests.${value}`),
  ].map((message) => invalid(path, value, message));

const identifier: StringFormat = (path, value) => [...limitBytes(path, value, IDENTIFIER_BYTES_MAX), ...ofFormat(path, value, cIdentifier)];
export const fullyQualifiedName: StringFormat = (path, value) => {
  const [domain = "", name, ...rest] = value.split("/");
  if (name === undefined)
    return [...identifier(path, value), invalid(path, value, "a fully qualified name must be a domain and a name separated by a slash")];
  // Kubernetes accepts any name with more than one slash.
  if (rest.length > 0) return NONE;
  return [
    ...limitBytes(path, domain, DRIVER_BYTES_MAX),
    ...(domain === "" ? [invalid(path, "", "prefix must not be empty")] : ofFormat(path, domain, subdomainAfter("prefix: "))),
    ...(name === "" ? [invalid(path, "", "name must not be empty")] : identifier(path, name)),
  ];
};
