"""Self-contained files generated from a session: HTML reports and animated SVG images."""
