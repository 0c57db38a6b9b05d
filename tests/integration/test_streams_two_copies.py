"""The tests of streams.py, with two copies of each segment."""
import unittest

import streams


class TwoCopies(streams.Streams):
    copies = 2


if __name__ == "__main__":
    unittest.main()
