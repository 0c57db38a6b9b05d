"""Runs tests at the same time, because they mostly wait. Each has its own servers."""
import unittest
from concurrent.futures import ThreadPoolExecutor
from threading import Lock

from stage import is_wanted, wait

AT_ONCE = 9


class SideBySide(unittest.TestSuite):
    """The tests of these classes that this run wants. Starting servers need CPU time, so there is a pause of some seconds before each."""

    def __init__(self, loader, *classes, pause):
        super().__init__(one(name) for one in classes for name in loader.getTestCaseNames(one)
                         if is_wanted(one) and is_wanted(getattr(one, name)))
        self.pause = pause

    def run(self, result, debug=False):
        turn = Lock()

        def play(test):
            with turn:
                wait.let_pass(self.pause)
            try:
                test.setUp()
                getattr(test, test._testMethodName)()
            finally:
                test.doCleanups()

        with ThreadPoolExecutor(AT_ONCE) as threads:
            for test, played in [(test, threads.submit(play, test)) for test in self]:
                unittest.FunctionTestCase(played.result, description=test.id()).run(result)
        return result
