import assert from "node:assert/strict";
import { test } from "node:test";
import { usesHasim } from "../src/extension/usage";

test("imports and magics count as using hasim", () => {
  for (const source of [
    "import hasim",
    "import os, numpy as np, hasim.lab as lab",
    "# Don't forget this.\nfrom hasim.lab import Board",
    'path = "#"; from hasim import Session',
    "try:\n    import hasim\nexcept ImportError: pass",
    "%load_ext hasim.lab",
    "%%on node1\nhostname",
    "%%predict where httpd\nboard.kill('httpd')",
  ])
    assert.ok(usesHasim(source), source);
});

test("paths, comments, strings and other names do not count", () => {
  for (const source of [
    'path = "/home/hasim/data.csv"',
    "# TODO: import hasim",
    'print("usage: import hasim")',
    '"""\nimport hasim\n"""',
    "import hasim_utils",
    "from people import hasim",
    "import numpy as hasim",
    "!pip install hasim",
    "%%writefile hasim.txt",
  ])
    assert.ok(!usesHasim(source), source);
});

test("a name that is being typed does not count until it is complete", () => {
  assert.ok(!usesHasim("import hasim\nimport os", true));
  assert.ok(usesHasim("import hasim.lab", true));
});
