import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import type { WatchEvent, WatchResponse } from "../../../store/etcd/api/index.ts";
import type { LazyRange } from "../range-reader.ts";
import { toGoMessage, toGoMessages } from "./json.ts";
import { encodings, type Report } from "./printer.ts";

export const rangeReport = (response: LazyRange): Report => ({
  json: () => toGoMessage("RangeResponse", response),
  protobuf: () => pb.RangeResponse.bytes({ ...response, kvs: [...response.kvs] }),
  simple(printer) {
    for (const kv of response.kvs) printer.pair(kv);
  },
  fields(printer) {
    printer.headerFields(response.header);
    for (const kv of response.kvs) printer.pairFields(kv);
    printer.field("More", response.more);
    printer.field("Count", response.count);
  },
});

export const putReport = (response: pb.PutResponse): Report => ({
  ...encodings("PutResponse", pb.PutResponse, response),
  simple(printer) {
    printer.out.line("OK");
    if (response.prevKv) printer.pair(response.prevKv);
  },
  fields(printer) {
    printer.headerFields(response.header);
    if (response.prevKv) printer.pairFields(response.prevKv, "Prev");
  },
});

export const deleteReport = (response: pb.DeleteRangeResponse): Report => ({
  ...encodings("DeleteRangeResponse", pb.DeleteRangeResponse, response),
  simple(printer) {
    printer.out.line(String(response.deleted));
    for (const kv of response.prevKvs) printer.pair(kv);
  },
  fields(printer) {
    printer.headerFields(response.header);
    printer.field("Deleted", response.deleted);
    for (const kv of response.prevKvs) printer.pairFields(kv, "Prev");
  },
});

function operationReports({ responseRange, responsePut, responseDeleteRange }: pb.ResponseOp): readonly Report[] {
  if (responseRange) return [rangeReport(responseRange)];
  if (responsePut) return [putReport(responsePut)];
  return responseDeleteRange ? [deleteReport(responseDeleteRange)] : [];
}

export const txnReport = (response: pb.TxnResponse): Report => ({
  ...encodings("TxnResponse", pb.TxnResponse, response),
  simple(printer) {
    printer.out.line(response.succeeded ? "SUCCESS" : "FAILURE");
    for (const report of response.responses.flatMap(operationReports)) {
      printer.out.line();
      report.simple(printer);
    }
  },
  fields(printer) {
    printer.headerFields(response.header);
    printer.field("Succeeded", response.succeeded);
    for (const report of response.responses.flatMap(operationReports)) report.fields?.(printer);
  },
});

export const eventTypeOf = ({ type }: WatchEvent): string => type.toUpperCase();

export interface WatchResult extends Pick<WatchResponse, "events" | "compactRevision" | "canceled" | "cancelReason"> {
  readonly header: pb.ResponseHeader;
}

export function watchReport({ header, events, compactRevision, canceled, cancelReason }: WatchResult): Report {
  const messages = events.map((event) => ({ ...event, type: event.type === "put" ? 0 : 1 }));
  return {
    protobuf: () => pb.WatchResponse.bytes({ header, events: messages, compactRevision, canceled }),
    json: () => ({
      Header: toGoMessage("ResponseHeader", header),
      Events: canceled ? null : toGoMessages("Event", messages),
      CompactRevision: compactRevision,
      Canceled: canceled,
      Created: false,
      CancelReason: cancelReason,
    }),
    simple(printer) {
      for (const event of events) {
        printer.out.line(eventTypeOf(event));
        if (event.prevKv) printer.pair(event.prevKv);
        printer.pair(event.kv);
      }
    },
    fields(printer) {
      printer.headerFields(header);
      for (const event of events) {
        printer.field("Type", eventTypeOf(event));
        if (event.prevKv) printer.pairFields(event.prevKv, "Prev");
        printer.pairFields(event.kv);
      }
    },
  };
}
