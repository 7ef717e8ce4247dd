// Makes the browser's interpreter and its packages small and quick to start:
//   node compact.mjs FOLDER WHEEL...
// FOLDER has the interpreter, its list of packages and their wheels. Every module is compiled by the interpreter itself, so
// that no learner's browser has to. All packages but hasim, which has files that are read, and the WHEELs move into the
// standard library's archive, from which modules are taken one by one as they are imported.
import { createHash } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";

const [folder, ...kernel] = process.argv.slice(2).map((each) => resolve(each));
const LIBRARY = "python_stdlib.zip", LIST = join(folder, "pyodide-lock.json"), WASM = join(folder, "pyodide.asm.wasm");
const { loadPyodide } = await import(pathToFileURL(join(folder, "pyodide.mjs")));
// without the columns that each instruction comes from, a compiled module is a quarter smaller; its lines are kept
const python = await loadPyodide({ indexURL: `${folder}/`, env: { HOME: "/home/pyodide", PYTHONNODEBUGRANGES: "1" } });
const place = (path) => {
  const mount = `/from${dirname(path)}`;
  if (!python.FS.analyzePath(mount).exists) python.mountNodeFS(mount, dirname(path));
  return `${mount}/${basename(path)}`;
};
const compact = python.runPython(`
import os, re, warnings
from importlib._bootstrap_external import _code_to_hash_pyc
from importlib.util import source_hash
from zipfile import ZIP_DEFLATED, ZipFile, ZipInfo

UNUSED = re.compile(
    r"(^|/)tests?/|[.]pyi$|[.]data/data/"  # the last are scripts for the page, which the site has beside the interpreter
    r"|^pygments/lexers/(?!(__init__|_mapping|python|special|text|console)[.]py)")

def compact(made, *sources):
    """Put what the zip files hold into one, compiled."""
    warnings.simplefilter("ignore")
    with ZipFile(f"{made}.new", "w", ZIP_DEFLATED, compresslevel=9) as new:
        for source in sources:
            with ZipFile(source) as old:
                for name in sorted(old.namelist()):
                    if name.endswith("/") or UNUSED.search(name):
                        continue
                    data = old.read(name)
                    if name.endswith(".py"):
                        code = compile(data, name, "exec", dont_inherit=True)
                        name, data = f"{name}c", _code_to_hash_pyc(code, source_hash(data), False)
                    new.writestr(ZipInfo(name, (1980, 1, 1, 0, 0, 0)), data, ZIP_DEFLATED)
    os.replace(f"{made}.new", made)

compact
`);

const list = JSON.parse(readFileSync(LIST, "utf-8")), own = list.packages.hasim;
// Packages at a URL or in a subdirectory are downloaded later and stay as they are.
const local = Object.entries(list.packages).filter(([, each]) => each !== own && !each.file_name.includes("/"));
const wheels = local.map(([, each]) => join(folder, each.file_name));
compact(place(join(folder, LIBRARY)), ...[join(folder, LIBRARY), ...wheels, ...kernel].map(place));
for (const [name] of local) delete list.packages[name];
for (const wheel of wheels) rmSync(wheel);

const wheel = join(folder, own.file_name);
compact(place(wheel), place(wheel));
own.sha256 = createHash("sha256").update(readFileSync(wheel)).digest("hex");
for (const each of Object.values(list.packages)) each.depends = each.depends.filter((name) => name in list.packages);
writeFileSync(LIST, JSON.stringify(list));
writeFileSync(`${WASM}.packed`, gzipSync(readFileSync(WASM), { level: 9 }));
