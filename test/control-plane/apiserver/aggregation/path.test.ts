import { expect, test } from "vitest";
import { authorizedPath } from "../../../../src/control-plane/apiserver/aggregation/path.ts";
import { requestInfo } from "../../../../src/control-plane/apiserver/chain/index.ts";

const GROUP = "/apis/flowers.dev/v1";
test.each([
  [`${GROUP}/roses?limit=5`, `${GROUP}/roses?limit=5`],
  [`${GROUP}/roses/r%C3%B6schen%20a`, `${GROUP}/roses/r%C3%B6schen%20a`],
  [`${GROUP}/`, `${GROUP}/`],
  [`${GROUP}/namespaces/a%2Froses/%C3%BC?x=%2F`, `${GROUP}/namespaces/a/roses/%C3%BC?x=%2F`],
  [`/${GROUP}/roses`, undefined],
  ["/apis//flowers.dev/v1/roses", undefined],
  [`${GROUP}//roses`, undefined],
  [`${GROUP}/%2Froses`, undefined],
  [`${GROUP}/namespaces/mine/roses/../../other/roses`, undefined],
  [`${GROUP}/namespaces/mine/roses/%2e%2E/x`, undefined],
  [`${GROUP}/./roses`, undefined],
  [`${GROUP}/a%2Fb%ff`, undefined],
])("%s goes on as %s", (url, expected) => expect(authorizedPath(url, requestInfo("GET", url))).toBe(expected));
