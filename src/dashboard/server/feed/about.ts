/** GET /trimast/about: what a report of a fault needs, without secrets. */
export interface About {
  /** The cluster's name, as `trimast ls` shows it. */
  readonly name: string;
  readonly version: string;
  readonly node: string;
  readonly platform: string;
  readonly dataDir: string;
  /** The API's shared address. */
  readonly api: string;
  /** Where the configuration came from. */
  readonly origin: string;
  readonly settings: readonly Setting[];
  readonly certificates: readonly CertificateFrame[];
}
export interface Setting {
  readonly key: string;
  readonly value: string;
  /** It differs from what it would be without the file. */
  readonly isSet: boolean;
}
export interface CertificateFrame {
  readonly file: string;
  readonly subject: string;
  readonly untilMs: number;
}
