"""The panels below the diagram. `tabs` arranges them."""
