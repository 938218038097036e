"""Code that several suites share. It imports nothing from their folders."""
