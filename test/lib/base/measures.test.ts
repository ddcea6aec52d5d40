import { expect, test } from "vitest";
import { CounterVec, familiesText, HistogramVec } from "../../../src/lib/base/index.ts";

test("values are counted by their labels, which are built once", () => {
  const requests = new CounterVec(10);
  let built = 0;
  const labels = () => ({ code: String(200 + built++) });
  requests.add("ok", labels);
  requests.add("ok", labels, 2);
  expect(familiesText([requests.family("requests_total", "Requests.")])).toBe(
    '# HELP requests_total Requests.\n# TYPE requests_total counter\nrequests_total{code="200"} 3\n',
  );
});

test("above their limit, further sets of labels are not shown", () => {
  const requests = new CounterVec(1);
  const seconds = new HistogramVec([1], 1);
  for (const path of ["/a", "/b", "/a"]) {
    requests.add(path, () => ({ path }));
    seconds.observe(path, () => ({ path }), 0.5);
  }
  expect(requests.samples).toEqual([[{ path: "/a" }, 2]]);
  expect(seconds.family("seconds", "").lines).toEqual([
    'seconds_bucket{path="/a",le="1"} 2',
    'seconds_bucket{path="/a",le="+Inf"} 2',
    'seconds_sum{path="/a"} 1',
    'seconds_count{path="/a"} 2',
  ]);
});
