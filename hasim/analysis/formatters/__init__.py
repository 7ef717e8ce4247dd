"""Text, JSON and JUnit output of the analyses."""
