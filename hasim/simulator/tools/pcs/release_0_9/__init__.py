"""The commands that only pcs 0.9 has, or that it implements differently."""
