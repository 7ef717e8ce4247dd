// Builds hasim/lab/static for pages without the extension, together with the licenses of the bundled packages.

import { readFileSync, writeFileSync } from "node:fs";
import { build } from "esbuild";

const OUTPUT = "../hasim/lab/static";

const { metafile } = await build({
  entryPoints: [
    { in: "src/standalone.ts", out: "widgets" },
    { in: "style/widgets.css", out: "widgets" },
    { in: "src/widgets/terminal/code_mirror.ts", out: "editor" },
  ],
  // These imports fail on such a page, and the views then use their alternatives.
  external: ["@jupyterlab/*", "@lumino/*", "./code_mirror"],
  bundle: true,
  minify: true,
  format: "esm",
  charset: "utf8",
  logLevel: "warning",
  outdir: OUTPUT,
  metafile: true,
});

/** The folder of each bundled package, by its name. */
const folders = new Map();
for (const path of Object.keys(metafile.inputs)) {
  const match = path.match(/^.*node_modules\/((?:@[^/]+\/)?[^/]+)/);
  if (match) folders.set(match[1], match[0]);
}
const notices = [...folders.keys()].sort().map((name) => {
  const license = readFileSync(`${folders.get(name)}/LICENSE`, "utf8");
  return `${name}\n${"=".repeat(name.length)}\n\n${license.trim()}\n`;
});
writeFileSync(`${OUTPUT}/third-party-licenses.txt`, notices.join("\n"));
