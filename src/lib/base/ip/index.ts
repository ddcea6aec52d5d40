export {
  type Cidr,
  contains,
  formatCidr,
  formatIp,
  type Ip,
  isMapped,
  isV6,
  masked,
  parseCidr,
  parseIp,
  unmappedBytes,
} from "./ip.ts";
