"""The parts of a dashboard. classic.py turns them into the JSON that Grafana reads."""
from dataclasses import dataclass
from enum import Enum


class Color(str, Enum):
    """Grafana's names of colours. Each theme of Grafana has its own shades of them."""

    GREEN = "green"
    BLUE = "blue"
    PURPLE = "purple"
    YELLOW = "yellow"
    ORANGE = "orange"
    RED = "red"
    GREY = "text"


class Unit(str, Enum):
    """Grafana's ids of units."""

    NUMBER = "none"
    SECONDS = "s"
    BYTES = "bytes"
    RATIO = "percentunit"
    PER_SECOND = "cps"
    SINCE = "dateTimeFromNow"  # of milliseconds since the epoch
    STATE = "bool"  # the panel shows the word of each value, see State


@dataclass(frozen=True)
class State:
    """The word and the colour for a value. With `or_less`, they are for all lower values, too."""

    value: int
    word: str
    color: Color
    or_less: bool = False


@dataclass(frozen=True)
class Step:
    """The colour from this value on. The first step of a panel has no value."""

    color: Color
    value: float | None = None


@dataclass(frozen=True)
class Query:
    """`legend` is the name of each series, such as "{{tier}} {{node}}"."""

    expression: str
    legend: str = ""


@dataclass(frozen=True)
class Link:
    title: str
    url: str


@dataclass(frozen=True, kw_only=True)
class Panel:
    """Width and height are in Grafana's grid of 24 columns."""

    title: str
    description: str
    queries: tuple[Query, ...]
    unit: Unit
    width: int
    height: int
    states: tuple[State, ...] = ()
    steps: tuple[Step, ...] = ()
    links: tuple[Link, ...] = ()
    decimals: int | None = None

    def __post_init__(self) -> None:
        if not (self.title and self.description.endswith(".") and self.queries):
            raise ValueError(f"panel {self.title!r} has no title, no sentence or no query")
        if self.unit is Unit.STATE and not self.states:
            raise ValueError(f"panel {self.title!r} shows states and names none")


@dataclass(frozen=True, kw_only=True)
class Stat(Panel):
    """Big words or numbers, one for each series. Without a series, it shows "unknown"."""

    height: int = 4
    named: bool = False  # also shows the legend of each series


@dataclass(frozen=True, kw_only=True)
class Lines(Panel):
    """Values over time. Steps are dashed lines. `colors` has pairs of legend and colour."""

    width: int = 12
    height: int = 8
    stacked: bool = False
    bars: bool = False
    floor: float | None = 0
    colors: tuple[tuple[str, Color], ...] = ()


@dataclass(frozen=True, kw_only=True)
class Timeline(Panel):
    """Shows when each series was in which of the `states`. With a unit, it shows the values."""

    unit: Unit = Unit.STATE
    width: int = 12
    height: int = 8


@dataclass(frozen=True)
class Column:
    """`field` is a label, or "Value #A" for the values of the first query. Links may use the field of a
    hidden column."""

    field: str
    title: str
    unit: Unit | None = None
    states: tuple[State, ...] = ()
    steps: tuple[Step, ...] = ()
    link: Link | None = None
    width: int | None = None
    decimals: int | None = None
    hidden: bool = False
    silent: str = "unknown"  # the text of a cell without a value


@dataclass(frozen=True, kw_only=True)
class Table(Panel):
    """Joins the rows that have the same labels. Shows only the fields that have a column. `silent` is
    the text of a table without rows."""

    columns: tuple[Column, ...]
    width: int = 12
    height: int = 8
    silent: str = "unknown"
    sort: str | None = None  # the title of a column
    descending: bool = False


@dataclass(frozen=True)
class Section:
    """Panels from left to right, below a heading. Only the first section has no title."""

    title: str
    panels: tuple[Panel, ...]
    collapsed: bool = False


@dataclass(frozen=True)
class Dashboard:
    uid: str
    title: str
    description: str
    sections: tuple[Section, ...]

    @property
    def panels(self) -> tuple[Panel, ...]:
        return tuple(panel for section in self.sections for panel in section.panels)
