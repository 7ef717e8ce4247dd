"""A fork server that runs the real crm many times with a single interpreter startup.

The real program takes 500 ms to start and 30 ms to run a command. This script runs under crm's Python interpreter,
imports crm once, and forks for each command. Each child process gets its own arguments, standard streams, working
directory, and environment. Requests and responses are single lines of JSON. `test_crm_show_generated.py` checks that
the results match direct runs of the program.
"""

import atexit
import gc
import json
import os
import shutil
import signal
import sys
import tempfile
import traceback

from query_cache import run_cached

sys.argv = ["/usr/sbin/crm"]
sys.path.insert(0, "/usr/sbin")
sys.path = [entry for entry in sys.path if os.path.abspath(entry) != os.path.dirname(os.path.abspath(__file__))]

from crmsh import log  # noqa: E402

log.setup_logging()
from crmsh import main, ra, xmlutil  # noqa: E402


def cache_queries(folder):
    """Add caching to the functions that crm uses to read the CIB and agent metadata."""
    call, query = xmlutil.sudocall, ra.crm_resource
    xmlutil.sudocall = lambda command: run_cached(folder, command, os.environ, lambda: call(command))
    ra.crm_resource = lambda options: run_cached(folder, f"crm_resource {options}", {}, lambda: query(options))


def _child(request, streams):
    os.chdir(request["cwd"])
    os.environ.update(request["environment"])
    for number, stream in enumerate(streams):
        os.dup2(stream.fileno(), number)
    sys.argv = ["/usr/sbin/crm", *request["arguments"]]
    # Interleave the output of crm and its subprocesses as a terminal would.
    sys.stdout.reconfigure(line_buffering=True)
    signal.alarm(120)
    try:
        code = main.run()
    except SystemExit as end:
        code = end.code
    except BaseException:
        traceback.print_exc()
        code = 1
    atexit._run_exitfuncs()
    sys.stdout.flush()
    sys.stderr.flush()
    return code if isinstance(code, int) else int(code is not None)


def run_crm(request):
    """Run crm once."""
    with tempfile.TemporaryFile() as given, tempfile.TemporaryFile() as out, tempfile.TemporaryFile() as err:
        given.write(request["stdin"].encode())
        given.flush()
        given.seek(0)
        child = os.fork()
        if child == 0:
            code = 70
            try:
                code = _child(request, (given, out, err))
            finally:
                os._exit(code & 255)
        _, status = os.waitpid(child, 0)
        texts = []
        for stream in (out, err):
            stream.seek(0)
            texts.append(stream.read().decode(errors="replace"))
    return [os.waitstatus_to_exitcode(status), *texts]


cache = tempfile.mkdtemp()  # A child's exit handlers would delete a TemporaryDirectory.
cache_queries(cache)
gc.freeze()  # Garbage collection in a child would copy every page.
with os.fdopen(os.dup(1), "w") as pipe:
    for line in sys.stdin:
        pipe.write(json.dumps(run_crm(json.loads(line))) + "\n")
        pipe.flush()
shutil.rmtree(cache)
