// Made by scripts/generate-codecs.ts from proto/trimast/promise.proto. Do not edit.
import { Reader, readCounter, readFixed64, readUint64, Writer, writeCounter, writeFixed64, writeId } from "../protobuf.ts";

export interface StoredPromise {
  writeCount: number;
  clusterId: bigint;
  memberId: bigint;
  term: number;
  vote: bigint;
  starts: number;
  segment: number;
  batch: number;
  cleanEnd: Position | undefined;
  floor: Position | undefined;
  floorIsProven: boolean;
  installing: Position | undefined;
  hasPeers: boolean;
  isRetired: boolean;
  raisedNoSpace: boolean;
  peers: readonly PeerStart[];
  nonces: readonly number[];
  isStartDenied: boolean;
  wasEmptied: boolean;
  hasOneTag: boolean;
}
export interface StoredPromiseInit {
  readonly writeCount?: number | undefined;
  readonly clusterId?: bigint | undefined;
  readonly memberId?: bigint | undefined;
  readonly term?: number | undefined;
  readonly vote?: bigint | undefined;
  readonly starts?: number | undefined;
  readonly segment?: number | undefined;
  readonly batch?: number | undefined;
  readonly cleanEnd?: PositionInit | undefined;
  readonly floor?: PositionInit | undefined;
  readonly floorIsProven?: boolean | undefined;
  readonly installing?: PositionInit | undefined;
  readonly hasPeers?: boolean | undefined;
  readonly isRetired?: boolean | undefined;
  readonly raisedNoSpace?: boolean | undefined;
  readonly peers?: readonly PeerStartInit[] | undefined;
  readonly nonces?: readonly number[] | undefined;
  readonly isStartDenied?: boolean | undefined;
  readonly wasEmptied?: boolean | undefined;
  readonly hasOneTag?: boolean | undefined;
}
export const StoredPromise = {
  encode(m: StoredPromiseInit, w: Writer = Writer.create()): Writer {
    if (m.writeCount) writeCounter(w.uint32(8), m.writeCount);
    if (m.clusterId) writeId(w.uint32(16), m.clusterId);
    if (m.memberId) writeId(w.uint32(24), m.memberId);
    if (m.term) writeCounter(w.uint32(32), m.term);
    if (m.vote) writeFixed64(w.uint32(41), m.vote);
    if (m.starts) writeCounter(w.uint32(48), m.starts);
    if (m.segment) writeCounter(w.uint32(56), m.segment);
    if (m.batch) writeCounter(w.uint32(64), m.batch);
    if (m.cleanEnd !== undefined) Position.encode(m.cleanEnd, w.uint32(74).fork()).ldelim();
    if (m.floor !== undefined) Position.encode(m.floor, w.uint32(82).fork()).ldelim();
    if (m.floorIsProven) w.uint32(88).bool(m.floorIsProven);
    if (m.installing !== undefined) Position.encode(m.installing, w.uint32(98).fork()).ldelim();
    if (m.hasPeers) w.uint32(104).bool(m.hasPeers);
    if (m.isRetired) w.uint32(112).bool(m.isRetired);
    if (m.raisedNoSpace) w.uint32(120).bool(m.raisedNoSpace);
    if (m.peers) for (const x of m.peers) PeerStart.encode(x, w.uint32(130).fork()).ldelim();
    if (m.nonces?.length) {
      w.uint32(138).fork();
      for (const x of m.nonces) w.fixed32(x);
      w.ldelim();
    }
    if (m.isStartDenied) w.uint32(144).bool(m.isStartDenied);
    if (m.wasEmptied) w.uint32(152).bool(m.wasEmptied);
    if (m.hasOneTag) w.uint32(160).bool(m.hasOneTag);
    return w;
  },
  decode(r: Reader, end: number = r.len): StoredPromise {
    const m: StoredPromise = { writeCount: 0, clusterId: 0n, memberId: 0n, term: 0, vote: 0n, starts: 0, segment: 0, batch: 0, cleanEnd: undefined, floor: undefined, floorIsProven: false, installing: undefined, hasPeers: false, isRetired: false, raisedNoSpace: false, peers: [], nonces: [], isStartDenied: false, wasEmptied: false, hasOneTag: false };
    const peers: PeerStart[] = [];
    const nonces: number[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.writeCount = readCounter(r);
          break;
        case 16:
          m.clusterId = readUint64(r);
          break;
        case 24:
          m.memberId = readUint64(r);
          break;
        case 32:
          m.term = readCounter(r);
          break;
        case 41:
          m.vote = readFixed64(r);
          break;
        case 48:
          m.starts = readCounter(r);
          break;
        case 56:
          m.segment = readCounter(r);
          break;
        case 64:
          m.batch = readCounter(r);
          break;
        case 74:
          m.cleanEnd = Position.decode(r, r.uint32() + r.pos);
          break;
        case 82:
          m.floor = Position.decode(r, r.uint32() + r.pos);
          break;
        case 88:
          m.floorIsProven = r.bool();
          break;
        case 98:
          m.installing = Position.decode(r, r.uint32() + r.pos);
          break;
        case 104:
          m.hasPeers = r.bool();
          break;
        case 112:
          m.isRetired = r.bool();
          break;
        case 120:
          m.raisedNoSpace = r.bool();
          break;
        case 130:
          peers.push(PeerStart.decode(r, r.uint32() + r.pos));
          break;
        case 141:
          nonces.push(r.fixed32());
          break;
        case 138:
          for (const stop = r.uint32() + r.pos; r.pos < stop; ) nonces.push(r.fixed32());
          break;
        case 144:
          m.isStartDenied = r.bool();
          break;
        case 152:
          m.wasEmptied = r.bool();
          break;
        case 160:
          m.hasOneTag = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StoredPromise runs past its end");
    m.peers = peers;
    m.nonces = nonces;
    return m;
  },
  bytes(m: StoredPromiseInit): Uint8Array {
    return StoredPromise.encode(m).finish();
  },
  from(bytes: Uint8Array): StoredPromise {
    return StoredPromise.decode(Reader.create(bytes));
  },
};

export interface Position {
  term: number;
  index: number;
}
export interface PositionInit {
  readonly term?: number | undefined;
  readonly index?: number | undefined;
}
export const Position = {
  encode(m: PositionInit, w: Writer = Writer.create()): Writer {
    if (m.term) writeCounter(w.uint32(8), m.term);
    if (m.index) writeCounter(w.uint32(16), m.index);
    return w;
  },
  decode(r: Reader, end: number = r.len): Position {
    const m: Position = { term: 0, index: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.term = readCounter(r);
          break;
        case 16:
          m.index = readCounter(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Position runs past its end");
    return m;
  },
  bytes(m: PositionInit): Uint8Array {
    return Position.encode(m).finish();
  },
  from(bytes: Uint8Array): Position {
    return Position.decode(Reader.create(bytes));
  },
};

export interface PeerStart {
  memberId: bigint;
  count: number;
  nonce: number;
}
export interface PeerStartInit {
  readonly memberId?: bigint | undefined;
  readonly count?: number | undefined;
  readonly nonce?: number | undefined;
}
export const PeerStart = {
  encode(m: PeerStartInit, w: Writer = Writer.create()): Writer {
    if (m.memberId) writeId(w.uint32(8), m.memberId);
    if (m.count) writeCounter(w.uint32(16), m.count);
    if (m.nonce) w.uint32(24).uint32(m.nonce);
    return w;
  },
  decode(r: Reader, end: number = r.len): PeerStart {
    const m: PeerStart = { memberId: 0n, count: 0, nonce: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.memberId = readUint64(r);
          break;
        case 16:
          m.count = readCounter(r);
          break;
        case 24:
          m.nonce = r.uint32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PeerStart runs past its end");
    return m;
  },
  bytes(m: PeerStartInit): Uint8Array {
    return PeerStart.encode(m).finish();
  },
  from(bytes: Uint8Array): PeerStart {
    return PeerStart.decode(Reader.create(bytes));
  },
};

export interface Incarnation {
  id: bigint;
  survivor: bigint;
  beganWallMs: number;
}
export interface IncarnationInit {
  readonly id?: bigint | undefined;
  readonly survivor?: bigint | undefined;
  readonly beganWallMs?: number | undefined;
}
export const Incarnation = {
  encode(m: IncarnationInit, w: Writer = Writer.create()): Writer {
    if (m.id) writeFixed64(w.uint32(9), m.id);
    if (m.survivor) writeFixed64(w.uint32(17), m.survivor);
    if (m.beganWallMs) writeCounter(w.uint32(24), m.beganWallMs);
    return w;
  },
  decode(r: Reader, end: number = r.len): Incarnation {
    const m: Incarnation = { id: 0n, survivor: 0n, beganWallMs: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 9:
          m.id = readFixed64(r);
          break;
        case 17:
          m.survivor = readFixed64(r);
          break;
        case 24:
          m.beganWallMs = readCounter(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Incarnation runs past its end");
    return m;
  },
  bytes(m: IncarnationInit): Uint8Array {
    return Incarnation.encode(m).finish();
  },
  from(bytes: Uint8Array): Incarnation {
    return Incarnation.decode(Reader.create(bytes));
  },
};

export interface StoredLineage {
  incarnations: readonly Incarnation[];
}
export interface StoredLineageInit {
  readonly incarnations?: readonly IncarnationInit[] | undefined;
}
export const StoredLineage = {
  encode(m: StoredLineageInit, w: Writer = Writer.create()): Writer {
    if (m.incarnations) for (const x of m.incarnations) Incarnation.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): StoredLineage {
    const m: StoredLineage = { incarnations: [] };
    const incarnations: Incarnation[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          incarnations.push(Incarnation.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StoredLineage runs past its end");
    m.incarnations = incarnations;
    return m;
  },
  bytes(m: StoredLineageInit): Uint8Array {
    return StoredLineage.encode(m).finish();
  },
  from(bytes: Uint8Array): StoredLineage {
    return StoredLineage.decode(Reader.create(bytes));
  },
};
