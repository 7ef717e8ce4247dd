"""Cache the read-only queries that the real crm and pcs repeat, across the processes forked for their commands.

This module runs under the Python of those programs, so it imports only the standard library.
"""

import pickle
import re
from collections.abc import Callable, Mapping
from hashlib import sha256
from pathlib import Path
from typing import Any

METADATA = re.compile(r"crm_resource --(show-metadata|list-ocf-\w+)\b|pacemaker-\w+ metadata$")
CIB_QUERY = re.compile(r"cibadmin (-Ql|-l -Q|--local --query)$")


def run_cached(folder: str, command: str, environment: Mapping[str, str], run: Callable[[], Any]) -> Any:
    """Call ``run()`` and return the result.

    The result is cached if the command reads only metadata or a CIB. It is reused while the CIB is unchanged.
    """
    key = sha256(command.encode())
    cib = Path(environment.get("CIB_file", ""))
    if CIB_QUERY.search(command) and cib.is_file() and not environment.get("CIB_shadow"):
        key.update(cib.read_bytes())
    elif not METADATA.search(command):
        return run()
    path = Path(folder, key.hexdigest())
    if not path.exists():
        path.write_bytes(pickle.dumps(run()))
    return pickle.loads(path.read_bytes())
