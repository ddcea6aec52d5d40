// Preloaded with --require: shifts `Date` by the milliseconds in the file that CLOCK_SHIFT_FILE names. TLS still sees the machine's clock.
const { readFileSync } = require("node:fs");

const RealDate = Date;
const readShiftMs = () => Number(readFileSync(process.env.CLOCK_SHIFT_FILE, "utf8"));
let shiftMs = readShiftMs();
setInterval(() => {
  shiftMs = readShiftMs();
}, 200).unref();
const now = () => RealDate.now() + shiftMs;
globalThis.Date = new Proxy(RealDate, {
  construct: (target, args, subclass) => Reflect.construct(target, args.length > 0 ? args : [now()], subclass),
  get: (target, key) => (key === "now" ? now : target[key]),
});
