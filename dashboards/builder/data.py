"""The row about segments and Historicals. It shows tiers and not single Historicals, of which there may be a thousand."""
from .model import Lines, Section, Unit
from .promql import of_cluster, over
from .shared import trend

FARTHEST_SECONDS = 90 * 86400


def panel(title: str, description: str, worst: str, metric: str, label: str, unit: Unit = Unit.NUMBER) -> Lines:
    return trend(title, description, over(worst, of_cluster(metric), label), "{{" + label + "}}", unit, width=8, height=7)


def data() -> Section:
    counted = over("max", of_cluster("druid_ha_segments_counted_timestamp_seconds"), "druid_cluster")
    used, capacity = (over("max", of_cluster(f"druid_ha_tier_{name}_bytes"), "druid_tier") for name in ("used", "capacity"))
    growth = over("max", f"deriv({of_cluster('druid_ha_tier_used_bytes')}[1d])", "druid_tier")
    # A tier that does not grow gets the longest time, because a gap would mean that nothing is known.
    until_full = f"clamp(({capacity} - {used}) / clamp_min({growth}, 0.001), 0, {FARTHEST_SECONDS})"
    return Section("Segments and Historicals", (
        panel("Loaded segments", "Share of the used segments that a server has. Rules without replicas lower it, too.",
              "min", "druid_ha_segments_loaded_ratio", "datasource", Unit.RATIO),
        panel("Incomplete data", "At 1, queries return less data, without an error: segments are lost, or Druid fails to load them.",
              "max", "druid_ha_data_incomplete", "datasource"),
        panel("Unavailable segments", "New segments count until they are loaded, so a number above 0 is normal with batch jobs. "
              "A gap: the Coordinator's duties have not run yet.",
              "max", "druid_ha_segments_unavailable", "datasource"),
        panel("Missing replicas", "Of available segments. If the number does not fall, SegmentsUnderReplicated fires.",
              "max", "druid_ha_segment_copies_missing", "datasource"),
        panel("Historicals that serve", "By Druid's tier.", "min", "druid_ha_historicals_serving", "druid_tier"),
        panel("Historicals that may fail", "Before a segment has no replica. It is 0 if a rule wants one replica, and -1 after a loss.",
              "min", "druid_ha_data_headroom", "druid_tier"),
        trend("Age of the last count", "The agent asks for a count when a Historical leaves. Otherwise it waits longer if the cluster has "
              "more segments.", f"time() - {counted}", "age", Unit.SECONDS, width=12, height=7),
        trend("How full each tier is", "At 90 %, TierFull fires.", f"{used} / {capacity}", "{{druid_tier}}", Unit.RATIO, height=7),
        trend("Room that is lacking to heal", "For the replicas of the largest Historical of a tier. Above 0, NoRoomToHeal fires.",
              over("max", of_cluster("druid_ha_tier_lacking_bytes"), "druid_tier"), "{{druid_tier}}", Unit.BYTES, height=7),
        trend("Time until each tier is full", "If it grows as in the last day. The highest value is 90 days: later, or never.",
              until_full, "{{druid_tier}}", Unit.SECONDS, height=7),
    ))
