"""Compares what a user of a real Druid cluster sees in a fault with what druidwatch says."""
