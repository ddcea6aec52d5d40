/** GET /trimast/keys?below=PREFIX: one level of the store's keys, as folders that end with "/" and keys. Names have \xNN for bytes that are no visible text. */
export interface KeyLevel {
  readonly below: string;
  readonly entries: readonly KeyEntry[];
  /** Where the next page begins (from=); absent: this was the last one. */
  readonly next?: string;
}
export interface KeyEntry {
  readonly name: string;
  /** Keys in this folder; 1 for a key. */
  readonly count: number;
  readonly isFolder: boolean;
}

/** GET /trimast/key?name=KEY: a key with its history, oldest first, as far as the store remembers. */
export interface KeyHistory {
  readonly name: string;
  readonly states: readonly KeyState[];
  /** The number of older states that the store has, but that are not listed. */
  readonly earlierStates: number;
}
export interface KeyState {
  readonly revision: number;
  readonly version: number;
  /** Hexadecimal; "" without. */
  readonly lease: string;
  /** Absent: it was deleted then. */
  readonly value?: string;
  /** The value is not readable text, so it is in base64. */
  readonly isBinary?: boolean;
  /** The size of the whole stored value. */
  readonly bytes?: number;
  /** `value` is only the beginning. */
  readonly isCut?: boolean;
  /** `value` names the key that encrypts the stored value. */
  readonly isEncrypted?: boolean;
}

/** Numbers and small protobuf messages are often valid UTF-8, but have control characters that a page would show as nothing. */
export const isReadableText = (text: string): boolean => !/[^\t\n\r\P{Cc}]/u.test(text);

/** GET /trimast/leases. */
export interface LeaseFrame {
  readonly id: string;
  readonly ttlSeconds: number;
  readonly grantedSeconds: number;
  readonly keys: readonly string[];
}
