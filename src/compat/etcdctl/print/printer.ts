import { asBuffer, type Bytes, hexId } from "../../../lib/base/index.ts";
import type { KeyValue } from "../../../lib/wire/gen/etcd-kv.ts";
import type { ResponseHeader } from "../../../lib/wire/gen/etcd-rpc.ts";
import { badFeature } from "../failure.ts";
import { type ByteString, displayText, quoteBytes } from "../syntax/byte-string.ts";
import { formatNumber, toGoMessage, writeJson } from "./json.ts";
import type { Output } from "./output.ts";
import { type Table, writeTable } from "./table.ts";

const FORMATS = ["simple", "json", "fields", "protobuf", "table"] as const;
export type Format = (typeof FORMATS)[number];

/** A result in each output format that etcdctl has for it. */
export interface Report {
  simple(printer: Printer): void;
  json(printer: Printer): unknown;
  fields?(printer: Printer): void;
  protobuf?(): Bytes;
  table?(): Table;
}

interface Codec<M> {
  bytes(message: M): Bytes;
}

/** Returns the two formats that follow from a message's definition. `type` is its name in the .proto file. */
export const encodings = <M>(type: string, codec: Codec<M>, message: M): Pick<Report, "json" | "protobuf"> => ({
  json: () => toGoMessage(type, message),
  protobuf: () => codec.bytes(message),
});

/** Formats like Go's `%016x`, in which a minus sign counts towards the width. */
export const formatLeaseId = (id: bigint): string =>
  id < 0n ? `-${(-id).toString(16).padStart(15, "0")}` : id.toString(16).padStart(16, "0");

/** Prints reports in the format of `--write-out`. */
export class Printer {
  readonly out: Output;
  readonly format: Format;
  readonly isHex: boolean;
  printsKeys = true;

  constructor(out: Output, format: ByteString, isHex: boolean) {
    const known = FORMATS.find((candidate) => candidate === format);
    if (known === undefined) throw badFeature(`unsupported output format "${displayText(format)}"`);
    this.out = out;
    this.format = known;
    this.isHex = isHex;
  }

  /** As in etcdctl, a command has had its effect by the time that its format turns out to be unsupported. */
  show(report: Report): void {
    const { format, out } = this;
    if (format === "simple") report.simple(this);
    else if (format === "json") writeJson(out, report.json(this));
    else if (format === "fields" && report.fields) report.fields(this);
    else if (format === "protobuf" && report.protobuf) out.bytes(report.protobuf());
    else if (format === "table" && report.table) writeTable(out, report.table());
    else throw badFeature(`${format} not supported as output format`);
    out.flush();
  }

  pair({ key, value }: KeyValue): void {
    if (this.printsKeys) this.#data(key);
    this.#data(value);
  }

  field(name: string, value: ByteString | number | bigint | boolean): void {
    this.out.line(`"${name}" : ${typeof value === "number" ? formatNumber(value) : value}`);
  }
  memberField(name: string, id: bigint): void {
    this.field(name, this.isHex ? hexId(id) : id);
  }
  leaseField(name: string, id: bigint): void {
    this.field(name, this.isHex ? formatLeaseId(id) : id);
  }

  headerFields(header: ResponseHeader | undefined): void {
    this.memberField("ClusterID", header?.clusterId ?? 0n);
    this.memberField("MemberID", header?.memberId ?? 0n);
    if (header !== undefined && header.revision > 0) this.field("Revision", header.revision);
    this.field("RaftTerm", header?.raftTerm ?? 0);
  }

  pairFields(kv: KeyValue, prefix: "" | "Prev" = ""): void {
    this.field(`${prefix}Key`, quoteBytes(kv.key));
    this.field(`${prefix}CreateRevision`, kv.createRevision);
    this.field(`${prefix}ModRevision`, kv.modRevision);
    this.field(`${prefix}Version`, kv.version);
    this.field(`${prefix}Value`, quoteBytes(kv.value));
    this.leaseField(`${prefix}Lease`, kv.lease);
  }

  #data(bytes: Bytes): void {
    if (this.isHex) this.out.line(asBuffer(bytes).toString("hex").replace(/../g, "\\x$&"));
    else this.out.bytesLine(bytes);
  }
}
