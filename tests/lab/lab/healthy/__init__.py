"""Runs healthy Druid clusters with the settings and the data of production, and checks that druidwatch has no complaint."""
