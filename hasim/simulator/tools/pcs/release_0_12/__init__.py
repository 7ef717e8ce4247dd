"""The commands whose output differs in pcs 0.12."""
