"""Programs that process text, such as grep, sed, awk and sort."""
