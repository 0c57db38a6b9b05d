"""Faults of Druid that were reported or found in its source, but that real Druid does not show on demand. A stand-in imitates them.

Each function gets a `StandInDruid` that has announced itself and has two masters, of which the first one leads. It returns the URL of
the process that misbehaves.
"""
from .standin_answers import API

LOAD_STATUS, LOAD_QUEUE = (API["coordinator"] + path for path in ("/loadstatus", "/loadqueue"))
DUTIES = API["coordinator"] + "/duties"
WORKERS = API["overlord"] + "/workers"


def leaves_the_candidates(druid):
    """CuratorDruidLeaderSelector.java, "I am a zombie": the latch of a master was not started again. The master is healthy, but will
    never lead."""
    druid.leave_latch(druid.masters[1])
    return druid.masters[1]


def is_never_ready(druid):
    """BrokerServerView.java: a Broker's readiness is 503 until it has read its inventory for the first time (apache/druid 6176)."""
    druid.say(druid.brokers[0], "/druid/broker/v1/readiness", 503)
    return druid.brokers[0]
