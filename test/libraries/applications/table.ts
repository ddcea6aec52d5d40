/** An application has a folder of its name, with `start.sh` and `check.sh`. */
export interface RealApplication {
  readonly name: string;
  readonly replicas: number;
  /** The report must have these verdicts. Each is a kind of finding, "check" for a failed check, or the name of a fault that had its effect. */
  readonly expected: readonly string[];
  /** Each expected verdict and each failure needs a pattern here, which the application's own log or data must match. */
  readonly evidence: Readonly<Record<string, RegExp>>;
}

/** Each worker appends its number to a file once a second while it believes that it holds the lock. */
const WORKERS_TAKE_TURNS = /^1\n2\n1\n2$/m;
/** Returns a pattern for a line that the application logged between the start of this fault and the start of the next. */
const during = (fault: string, line: string): RegExp => new RegExp(`chaos: ${fault} \\(.*\\n(?:(?!.*chaos: \\S).*\\n)*?.*(?:${line})`);

export const APPLICATIONS: readonly RealApplication[] = [
  {
    name: "patroni",
    replicas: 2,
    expected: ["lease-loss"],
    evidence: { "lease-loss": during("lease-loss", "promoted self to leader") },
  },
  {
    name: "tooz",
    replicas: 2,
    expected: ["one endpoint", "two holders"],
    evidence: { "one endpoint": during("long-kill", "Connection refused|ConnectionFailed"), "two holders": WORKERS_TAKE_TURNS },
  },
  {
    name: "kube-apiserver",
    replicas: 1,
    expected: ["stalled calls"],
    evidence: { "stalled calls": during("long-cut", "curl.*timed out") },
  },
  {
    name: "lock",
    replicas: 2,
    expected: ["check", "two holders"],
    evidence: { check: WORKERS_TAKE_TURNS, "two holders": WORKERS_TAKE_TURNS },
  },
  {
    name: "mirror",
    replicas: 1,
    expected: ["check"],
    evidence: { check: /^> k\/expiring/m },
  },
];
