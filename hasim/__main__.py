"""The entry point for ``python -m hasim``, which is equivalent to the ``hasim`` command."""

import sys

from hasim.cli import main

sys.exit(main())
