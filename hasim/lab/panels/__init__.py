"""The panels below the diagram. `area` shows the open one."""
