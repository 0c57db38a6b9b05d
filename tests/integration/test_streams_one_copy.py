"""The tests of streams.py, with one copy of each segment."""
import unittest

import streams


class OneCopy(streams.Streams):
    copies = 1


if __name__ == "__main__":
    unittest.main()
