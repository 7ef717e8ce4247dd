"""The panels behind the "More" button. `registry` lists them and `drawer` shows one at a time."""
