"""The table of all rows, and the plans that the seeds draw from it."""
from functools import cache
from random import Random

from . import activities, layouts, settings, shapes
from .faults import FAULTS
from .plan import Plan
from .row import Row

ROWS = {row.name: row for row in (*layouts.ROWS, *settings.ROWS, *shapes.ROWS, *activities.ROWS, FAULTS)}
RELEASES_OF_SEEDS = (33, 25, 37, 33, 33, 37, 33, 25, 37, 33)  # then they repeat
DEFAULT_SEEDS = range(1, len(RELEASES_OF_SEEDS) + 1)
DEALS = 200  # tries to find a place for each row


def plan_of(seed: int) -> Plan:
    """The seeds 1 to 10 together have each row. So have 11 to 20, and so on, in other combinations."""
    group, place = divmod(seed - 1, len(RELEASES_OF_SEEDS))
    return _plans_of_group(group)[place]


def _fits(row: Row, plan: Plan) -> bool:
    return not plan.adding([row]).objection()


@cache
def _difficulty(row: Row) -> tuple[bool, int]:
    """Rows of a single release, and then those with many conflicts, get their place first."""
    return len(row.releases) == 1, sum(one.conflicts_with(other) for one in row.with_needs() for other in ROWS.values())


def _deal_each_row(random: Random) -> list[Plan] | None:
    """Gives each row to the plan with the fewest rows that it fits. None if a row fits no plan any more."""
    plans = [Plan(release) for release in RELEASES_OF_SEEDS]
    for row in sorted(ROWS.values(), key=_difficulty, reverse=True):
        if not any(plan.has(row) for plan in plans):
            places = [place for place, plan in enumerate(plans) if _fits(row, plan)]
            if not places:
                return None
            place = min(places, key=lambda place: (len(plans[place].rows), random.random()))
            plans[place] = plans[place].adding([row])
    return plans


def _with_further_rows(plan: Plan, random: Random) -> Plan:
    for row in random.sample(list(ROWS.values()), len(ROWS)):
        if random.random() < row.share and _fits(row, plan):
            plan = plan.adding([row])
    return plan


@cache
def _plans_of_group(group: int) -> list[Plan]:
    random = Random(group)
    for _ in range(DEALS):
        if plans := _deal_each_row(random):
            return [_with_further_rows(plan, random) for plan in plans]
    raise ValueError("the rows have too many conflicts for ten seeds")
