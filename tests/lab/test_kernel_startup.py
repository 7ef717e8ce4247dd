"""Every kernel of ``hasim lab`` loads one extension, also for a notebook that does not use hasim."""

import subprocess
import sys


def test_import_path_extension_does_not_import_the_core() -> None:
    code = "import sys, hasim.lab.import_path; print('hasim.core' in sys.modules)"
    result = subprocess.run([sys.executable, "-c", code], capture_output=True, text=True, check=True)
    assert result.stdout.strip() == "False"
