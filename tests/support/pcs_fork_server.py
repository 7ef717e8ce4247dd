"""A fork server for the real pcs, run under the Python that pcs uses.

It reads one JSON list of arguments per line and replies with a JSON object: exit, stdout, stderr. Loading pcs takes
half a second, whereas forking is nearly free.
"""

import gc
import json
import os
import sys
import tempfile

from pcs import app, utils
from pcs.lib.external import CommandRunner
from query_cache import run_cached


def cache_queries(folder: str) -> None:
    """Add caching to the two functions that pcs uses to start programs."""
    function, method = utils.run, CommandRunner.run

    def run_function(words, *args, **kwargs):
        environment = {"CIB_file": utils.filename} if utils.usefile else {}
        command = f"function {args} {kwargs} {' '.join(words)}"
        return run_cached(folder, command, environment, lambda: function(words, *args, **kwargs))

    def run_method(self, words, *args, **kwargs):
        command = f"method {args} {kwargs} {' '.join(words)}"
        return run_cached(folder, command, self.env_vars, lambda: method(self, words, *args, **kwargs))

    utils.run, CommandRunner.run = run_function, run_method


def run_pcs(words: list[str]) -> dict[str, object]:
    """Run a command in a child process."""
    with tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        child = os.fork()
        if child == 0:
            os.dup2(out.fileno(), 1)
            os.dup2(err.fileno(), 2)
            os.dup2(os.open(os.devnull, os.O_RDONLY), 0)
            status = 70
            try:
                app.main(words)
                status = 0
            except SystemExit as end:
                status = end.code if isinstance(end.code, int) else 0 if end.code is None else 1
            finally:
                sys.stdout.flush()
                sys.stderr.flush()
                os._exit(status)
        status = os.waitstatus_to_exitcode(os.waitpid(child, 0)[1])
        texts = []
        for file in (out, err):
            file.seek(0)
            texts.append(file.read().decode())
    return {"exit": status, "stdout": texts[0], "stderr": texts[1]}


with tempfile.TemporaryDirectory() as cache:
    cache_queries(cache)
    gc.freeze()  # Garbage collection in a child would copy every page.
    for line in sys.stdin:
        print(json.dumps(run_pcs(json.loads(line))), flush=True)
