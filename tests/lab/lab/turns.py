"""Causes a fault again and again."""
import time
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import AbstractContextManager, contextmanager
from threading import Event


@contextmanager
def in_background(*works: Callable[[Event], object]) -> Iterator[None]:
    """Runs each work in a thread. At the end, it sets the event that they got, waits for them, and raises their errors."""
    ended = Event()
    with ThreadPoolExecutor(len(works)) as threads:
        running = [threads.submit(work, ended) for work in works]
        try:
            yield
        finally:
            ended.set()
            for one in running:
                one.result()


def ticks(period: float, ended: Event) -> Iterator[float]:
    """Yields the time at once, and then every `period` seconds. It does not catch up after a delay."""
    due = time.monotonic()
    while not ended.wait(max(0.0, due - time.monotonic())):
        due = time.monotonic() + period
        yield due - period


def in_turns(fault: Callable[[], AbstractContextManager[object]], seconds: float, period: float) -> AbstractContextManager[None]:
    """Meanwhile, the fault is there for the first `seconds` seconds of each period."""
    def repeat(ended: Event) -> None:
        for _ in ticks(period, ended):
            with fault():
                ended.wait(seconds)
    return in_background(repeat)
