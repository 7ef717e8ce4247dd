"""Configuration mistakes (`checks`) and unsafe settings (`hazards`), which are both reported as `Mistake`."""
