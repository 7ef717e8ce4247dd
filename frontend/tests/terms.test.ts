import assert from "node:assert/strict";
import { test } from "node:test";
import { matchTerms } from "../src/widgets/cluster_view/terms";

const CASES: Record<string, string[]> = {
  "fail count INFINITY": ["Fail count", "INFINITY"],
  "フェイルカウント INFINITY": ["Fail count", "INFINITY"],
  "-INFINITY": ["INFINITY"],
  "Quorum device, no quorum": ["Quorum device", "Quorum"],
  node1はスタンバイ: ["Standby"],
  "banned by cli-ban-web": ["Ban"],
  "ping-clone fence-node1 dc1 bank volume group": [],
  "the watchdog.": ["Watchdog"],
};

for (const [text, expected] of Object.entries(CASES))
  test(`the terms in "${text}"`, () => {
    const titles = matchTerms(text).map(({ entry }) => entry.en[0]);
    assert.deepEqual(titles, expected);
  });
