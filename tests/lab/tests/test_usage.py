"""Tests how the lab reads the CPU time of a server."""
import subprocess
import sys
import unittest
from types import SimpleNamespace

from lab.usage import cpu_seconds

WORK_IN_A_THREAD = """
import threading, time
def work():
    while time.thread_time() < 0.3: pass
thread = threading.Thread(target=work)
thread.start()
thread.join()
print(time.process_time(), flush=True)
open(0).read()
"""


class Usage(unittest.TestCase):
    def test_a_thread_that_has_ended_counts(self):
        with subprocess.Popen([sys.executable, "-c", WORK_IN_A_THREAD], stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
            by_itself = float(process.stdout.readline())
            self.assertAlmostEqual(cpu_seconds(SimpleNamespace(process=process)), by_itself, delta=0.1)
