// Starts the interpreter for the kernel: what `compact.mjs` made, with all packages in place.
import { loadPyodide as load } from "./pyodide.mjs";

// The interpreter comes packed, a third of its size, from servers that do not compress such files too.
const plain = globalThis.fetch;
globalThis.fetch = async (asked, options) => {
  const address = String(asked.url ?? asked);
  if (!address.endsWith(".asm.wasm")) return plain(asked, options);
  const { body } = await plain(`${address}.packed`, options);
  return new Response(body.pipeThrough(new DecompressionStream("gzip")), { headers: { "Content-Type": "application/wasm" } });
};

// The kernel asks IPython to complete with jedi, which is large and slow here; IPython's own completion needs nothing.
const COMPLETION = `
from IPython.core.completer import IPCompleter
IPCompleter.use_jedi = property(lambda self: False, lambda self, wanted: None)
del IPCompleter`;

export const loadPyodide = async (options) => {
  const python = await load({ ...options, packages: ["hasim"] });
  python.runPython(COMPLETION);
  // The kernel awaits this function before every cell. It sees import statements only, not the libraries that hasim imports.
  const loadImports = python.loadPackagesFromImports.bind(python);
  python.loadPackagesFromImports = async (source, ...rest) => {
    await python.pyimport("hasim.lab.libraries").prepare_cell(source);
    return loadImports(source, ...rest);
  };
  return python;
};
