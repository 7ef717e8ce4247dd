// Wraps `loadPyodide` to start the distribution that `compact.mjs` produced.
import { loadPyodide as load } from "./pyodide.mjs";

// Fetch the gzipped WebAssembly, a third of the size, because not every server compresses it.
const nativeFetch = globalThis.fetch;
globalThis.fetch = async (request, options) => {
  const url = String(request.url ?? request);
  if (!url.endsWith(".asm.wasm")) return nativeFetch(request, options);
  const { body } = await nativeFetch(`${url}.packed`, options);
  return new Response(body.pipeThrough(new DecompressionStream("gzip")), { headers: { "Content-Type": "application/wasm" } });
};

// The kernel enables jedi, which is large and slow in a browser. Use IPython's own completer instead.
const DISABLE_JEDI = `
from IPython.core.completer import IPCompleter
IPCompleter.use_jedi = property(lambda self: False, lambda self, value: None)
del IPCompleter`;

export const loadPyodide = async (options) => {
  const python = await load({ ...options, packages: ["hasim"] });
  python.runPython(DISABLE_JEDI);
  // The kernel awaits this function before every cell. It sees import statements only, not the libraries that hasim imports.
  const loadImports = python.loadPackagesFromImports.bind(python);
  python.loadPackagesFromImports = async (source, ...rest) => {
    await python.pyimport("hasim.lab.libraries").prepare_cell(source);
    return loadImports(source, ...rest);
  };
  return python;
};
