"""Read lesson sources and build their notebooks. Only ``hasim build`` and ``hasim new`` import this package."""
