"""The cell magics, their tab completion, and the figure that ends a cell."""
