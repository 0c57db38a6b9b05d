"""Waits: for what druidwatch promises (`until`), for other servers (`for_server`), and for time to pass (`let_pass`)."""
import time

POLL_SECONDS = 0.02

# After each look, a wait pauses for some times as long as the look took, but not for longer than this. So it takes at most a tenth of a
# core, together with the agent that answers it. Otherwise, those who wait would take the CPU from those for whom they wait.
PAUSES_FOR_LOOKS = 9
LONGEST_PAUSE_SECONDS = 0.5
# A wait also pauses for this part of the time that it has waited. Twenty servers may start at once, and each has its own wait.
PAUSE_FOR_WAITING = 0.02

# The seconds that a busy machine may need in addition: two cores may run a whole Druid cluster, the agent under AddressSanitizer and a
# compiler. They are added to each promise. If promises were multiplied instead, an agent could become three times slower unnoticed.
ALLOWANCE_SECONDS = 10

# After this time, the lab gives up waiting for a server that does not start, elect a leader or recover. On a busy machine, a Druid
# process may need more than three minutes to start, because servers that run have priority.
SERVER_SECONDS = 300


class NotInTime(Exception):
    """Something did not happen before its deadline."""


def broken_promise(what, seconds):
    """The message for a promise that was not kept."""
    return f"{what}: promised within {seconds:g} s, and not there after the {ALLOWANCE_SECONDS:g} s more that a busy machine is allowed"


def until(condition, seconds, what, poll=POLL_SECONDS):
    """Asks `condition` again and again until it returns something true, and returns that. `seconds` is the time that druidwatch
    promises.

    A network or system error counts as "not yet", because a server that is starting refuses connections.
    """
    began = time.monotonic()
    answer = _ask(condition, seconds + ALLOWANCE_SECONDS, poll, broken_promise(what, seconds))
    if (took := time.monotonic() - began) > seconds:
        print(f"{what}: late, after {took:.1f} s; promised within {seconds:g} s", flush=True)
    return answer


def for_server(condition, what, poll=POLL_SECONDS):
    """Does the same for any other server than druidwatch that starts, elects a leader or recovers."""
    return _ask(condition, SERVER_SECONDS, poll, f"{what}: not there after {SERVER_SECONDS:g} s")


def perhaps(condition, seconds, poll=POLL_SECONDS):
    """Does the same, but does not fail. Returns the last answer of `condition` if it was never true."""
    return _until(condition, seconds, poll)[0]


def _ask(condition, seconds, poll, complaint):
    answer, trouble = _until(condition, seconds, poll)
    if not answer:
        raise NotInTime(complaint + (f" ({trouble})" if trouble else ""))
    return answer


def _until(condition, seconds, poll):
    began = time.monotonic()
    while True:
        answer, trouble, looked = None, None, time.monotonic()
        try:
            answer = condition()
        except OSError as error:
            trouble = error
        if answer or time.monotonic() >= began + seconds:
            return answer, trouble
        _pause(max(poll, min(PAUSE_FOR_WAITING * (looked - began), LONGEST_PAUSE_SECONDS)), looked)


def _pause(poll, looked):
    """Pauses after a look that began at `looked`."""
    time.sleep(max(poll, min(PAUSES_FOR_LOOKS * (time.monotonic() - looked), LONGEST_PAUSE_SECONDS)))


def stays(condition, seconds, what, poll=POLL_SECONDS):
    """Checks that `condition` is true all the time, for `seconds` seconds. Else raises AssertionError."""
    deadline = time.monotonic() + seconds
    while (looked := time.monotonic()) < deadline:
        if not condition():
            raise AssertionError(f"{what}: ended {deadline - time.monotonic():.2f} s too early")
        _pause(poll, looked)


def let_pass(seconds):
    """Lets `seconds` seconds pass."""
    time.sleep(seconds)


def let_pass_until(moment):
    """Lets time pass until `time.monotonic()` is `moment`. Returns at once if that is over."""
    time.sleep(max(0.0, moment - time.monotonic()))
