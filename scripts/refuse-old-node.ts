// The libraries are bundled with this check, because npm only warns of an old Node.js. Bun and Deno report versions of their own choice.
declare const NODE_VERSION_MIN: string;

const { node } = process.versions;
// Intl's numeric comparison would load its data, which slows every import.
const rank = ([major = 0, minor = 0]: readonly number[]): number => major * 10_000 + minor;
const isTooOld = rank(node.split(".").map(Number)) < rank(NODE_VERSION_MIN.split(".").map(Number));
if (isTooOld && !("Bun" in globalThis || "Deno" in globalThis))
  throw new Error(`Trimast needs Node.js ${NODE_VERSION_MIN} or later, but ${process.execPath} is ${node}.`);

export {};
