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

// The kernel ignores a request's `silent` flag, so the extension's calls would count as cells that the learner has run.
const SILENCE_EXTENSION_CALLS = `
from IPython.core.interactiveshell import InteractiveShell

original_run_cell = InteractiveShell.run_cell

def run_cell(self, raw_cell, *args, **kwargs):
    from hasim.lab.libraries import EXTENSION_CALL_PREFIX

    if raw_cell.startswith(EXTENSION_CALL_PREFIX):
        return original_run_cell(self, raw_cell, silent=True)
    return original_run_cell(self, raw_cell, *args, **kwargs)

InteractiveShell.run_cell = run_cell`;

// The kernel enters the notebook's folder, whose modules must not replace installed ones. See `hasim.lab.import_path`.
const IGNORE_WORKING_DIRECTORY = `
import sys
from IPython.core.shellapp import InteractiveShellApp

sys.path[:] = [entry for entry in sys.path if entry not in ("", ".")]
InteractiveShellApp.init_path = lambda self: None`;

export const loadPyodide = async (options) => {
  const python = await load({ ...options, packages: ["hasim"] });
  python.runPython(IGNORE_WORKING_DIRECTORY, { globals: python.toPy({}) });
  python.runPython(DISABLE_JEDI);
  python.runPython(SILENCE_EXTENSION_CALLS, { globals: python.toPy({}) });
  // The kernel awaits this function before every cell. It sees import statements only, not the libraries that hasim imports.
  const loadImports = python.loadPackagesFromImports.bind(python);
  python.loadPackagesFromImports = async (source, ...rest) => {
    await python.pyimport("hasim.lab.libraries").prepare_cell(source);
    return loadImports(source, ...rest);
  };
  return python;
};
