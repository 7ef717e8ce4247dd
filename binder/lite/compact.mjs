// Shrinks a Pyodide distribution and speeds up its start:
//   node compact.mjs FOLDER WHEEL...
// FOLDER contains the interpreter, its lock file and the wheels. Every module is precompiled with that interpreter.
// The WHEELs and all packages except hasim, which reads data files, are merged into the standard library's archive,
// from which modules are imported without unpacking.
import { createHash } from "node:crypto";
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { gzipSync } from "node:zlib";

const [folder, ...kernelWheels] = process.argv.slice(2).map((path) => resolve(path));
const STDLIB = "python_stdlib.zip", LOCK_FILE = join(folder, "pyodide-lock.json"), WASM = join(folder, "pyodide.asm.wasm");
const { loadPyodide } = await import(pathToFileURL(join(folder, "pyodide.mjs")));
// Without column positions, bytecode is a quarter smaller. Line numbers are kept.
const python = await loadPyodide({ indexURL: `${folder}/`, env: { HOME: "/home/pyodide", PYTHONNODEBUGRANGES: "1" } });
const mountPath = (path) => {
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
    r"(^|/)tests?/|[.](pyi|c|so)$|[.]data/data/"  # the last are front-end assets, which the site serves separately
    r"|^pygments/lexers/(?!(__init__|_mapping|python|special|text|console)[.]py)")

def compact(target, *sources):
    """Merge zip files into one, and compile their modules."""
    warnings.simplefilter("ignore")
    with ZipFile(f"{target}.new", "w", ZIP_DEFLATED, compresslevel=9) as new:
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
    os.replace(f"{target}.new", target)

compact
`);

const lock = JSON.parse(readFileSync(LOCK_FILE, "utf-8")), hasim = lock.packages.hasim;
// Packages at a URL or in a subdirectory are downloaded later and stay as they are.
const local = Object.entries(lock.packages).filter(([, entry]) => entry !== hasim && !entry.file_name.includes("/"));
const wheels = local.map(([, entry]) => join(folder, entry.file_name));
compact(mountPath(join(folder, STDLIB)), ...[join(folder, STDLIB), ...wheels, ...kernelWheels].map(mountPath));
for (const [name] of local) delete lock.packages[name];
for (const wheel of wheels) rmSync(wheel);

const wheel = join(folder, hasim.file_name);
compact(mountPath(wheel), mountPath(wheel));
hasim.sha256 = createHash("sha256").update(readFileSync(wheel)).digest("hex");
for (const entry of Object.values(lock.packages)) entry.depends = entry.depends.filter((name) => name in lock.packages);
writeFileSync(LOCK_FILE, JSON.stringify(lock));
writeFileSync(`${WASM}.packed`, gzipSync(readFileSync(WASM), { level: 9 }));
