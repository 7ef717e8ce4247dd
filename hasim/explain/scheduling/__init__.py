"""Run the scheduler on an edited CIB, and describe its decision."""
