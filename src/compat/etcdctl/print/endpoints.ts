import { hexId } from "../../../lib/base/index.ts";
import type { HashKVResponse, StatusResponse } from "../../../lib/wire/gen/etcd-rpc.ts";
import { encodeText, quoteText } from "../syntax/byte-string.ts";
import { formatNumber, toGoMessage } from "./json.ts";
import type { Printer, Report } from "./printer.ts";
import { type Table, writeRows } from "./table.ts";

export interface EndpointResult<Response> {
  readonly endpoint: string;
  readonly response: Response;
}

export interface Health {
  readonly endpoint: string;
  readonly took: string;
  /** It is empty if the endpoint is healthy. */
  readonly error: string;
}

const listOrNull = <T>(items: readonly T[]): readonly T[] | null => (items.length > 0 ? items : null);
const tabular = (table: Table): Pick<Report, "simple" | "table"> => ({ simple: ({ out }) => writeRows(out, table), table: () => table });

export const healthReport = (results: readonly Health[], complain: (text: string) => void): Report => ({
  json: () => listOrNull(results.map(({ endpoint, took, error }) => ({ endpoint, health: error === "", took, ...(error && { error }) }))),
  table: () => ({
    headings: ["ENDPOINT", "HEALTH", "TOOK", "ERROR"],
    rows: results.map(({ endpoint, took, error }) => [endpoint, String(error === ""), took, error]),
  }),
  simple({ out }) {
    for (const { endpoint, took, error } of results) {
      if (error === "") out.line(encodeText(`${endpoint} is healthy: successfully committed proposal: took = ${took}`));
      else complain(`${endpoint} is unhealthy: failed to commit proposal: ${error}`);
    }
  },
  fields(printer) {
    for (const { endpoint, took, error } of results) {
      printer.field("Endpoint", quoteText(endpoint));
      printer.field("Health", error === "");
      printer.field("Took", encodeText(took));
      printer.field("Error", encodeText(error));
      printer.out.line();
    }
  },
});

const UNITS = ["B", "kB", "MB", "GB", "TB", "PB", "EB"];

/** Sizes below 10 of their unit have one decimal. Go rounds the others to even after it has rounded them to one decimal. */
export function formatBytes(bytes: number): string {
  if (bytes < 10) return `${bytes} B`;
  const exponent = Math.floor((formatNumber(bytes).length - 1) / 3);
  const value = Math.floor((bytes / 1_000 ** exponent) * 10 + 0.5) / 10;
  const rounded = value % 2 === 0.5 ? Math.floor(value) : Math.round(value);
  return `${value < 10 ? value.toFixed(1) : rounded} ${UNITS[exponent]}`;
}

const STATUS_COLUMNS: Readonly<Record<string, (status: StatusResponse) => string | number | boolean>> = {
  ID: ({ header }) => hexId(header?.memberId ?? 0n),
  VERSION: ({ version }) => version,
  "STORAGE VERSION": ({ storageVersion }) => storageVersion,
  "DB SIZE": ({ dbSize }) => formatBytes(dbSize),
  "IN USE": ({ dbSizeInUse }) => formatBytes(dbSizeInUse),
  "PERCENTAGE NOT IN USE": ({ dbSize, dbSizeInUse }) => `${dbSize === 0 ? 0 : 100 - Math.floor((dbSizeInUse * 100) / dbSize)}%`,
  QUOTA: ({ dbSizeQuota }) => formatBytes(Math.max(0, dbSizeQuota)),
  "IS LEADER": ({ leader, header }) => leader === header?.memberId,
  "IS LEARNER": ({ isLearner }) => isLearner,
  "RAFT TERM": ({ raftTerm }) => raftTerm,
  "RAFT INDEX": ({ raftIndex }) => raftIndex,
  "RAFT APPLIED INDEX": ({ raftAppliedIndex }) => raftAppliedIndex,
  ERRORS: ({ errors }) => errors.join(", "),
  "DOWNGRADE TARGET VERSION": ({ downgradeInfo }) => downgradeInfo?.targetVersion ?? "",
  "DOWNGRADE ENABLED": ({ downgradeInfo }) => downgradeInfo?.enabled ?? false,
};

function printStatusFields(printer: Printer, { endpoint, response }: EndpointResult<StatusResponse>): void {
  printer.headerFields(response.header);
  const fields = {
    Version: quoteText(response.version),
    StorageVersion: quoteText(response.storageVersion),
    DBSize: response.dbSize,
    DBSizeInUse: response.dbSizeInUse,
    DBSizeQuota: response.dbSizeQuota,
    Leader: response.leader,
    IsLearner: response.isLearner,
    RaftIndex: response.raftIndex,
    RaftAppliedIndex: response.raftAppliedIndex,
    Errors: encodeText(`[${response.errors.join(" ")}]`),
    Endpoint: quoteText(endpoint),
    DowngradeTargetVersion: quoteText(response.downgradeInfo?.targetVersion ?? ""),
    DowngradeEnabled: response.downgradeInfo?.enabled ?? false,
  };
  for (const [name, value] of Object.entries(fields)) printer.field(name, value);
  printer.out.line();
}

export const statusReport = (results: readonly EndpointResult<StatusResponse>[]): Report => ({
  ...tabular({
    headings: ["ENDPOINT", ...Object.keys(STATUS_COLUMNS)],
    rows: results.map(({ endpoint, response }) => [endpoint, ...Object.values(STATUS_COLUMNS).map((cell) => String(cell(response)))]),
  }),
  json: () =>
    listOrNull(results.map(({ endpoint, response }) => ({ Endpoint: endpoint, Status: toGoMessage("StatusResponse", response) }))),
  fields(printer) {
    for (const result of results) printStatusFields(printer, result);
  },
});

export const hashReport = (results: readonly EndpointResult<HashKVResponse>[]): Report => ({
  ...tabular({
    headings: ["ENDPOINT", "HASH", "HASH REVISION"],
    rows: results.map(({ endpoint, response }) => [endpoint, String(response.hash), formatNumber(response.hashRevision)]),
  }),
  json: () =>
    listOrNull(results.map(({ endpoint, response }) => ({ Endpoint: endpoint, HashKV: toGoMessage("HashKVResponse", response) }))),
  fields(printer) {
    for (const { endpoint, response } of results) {
      printer.headerFields(response.header);
      printer.field("Endpoint", quoteText(endpoint));
      printer.field("Hash", response.hash);
      printer.field("HashRevision", response.hashRevision);
      printer.out.line();
    }
  },
});
