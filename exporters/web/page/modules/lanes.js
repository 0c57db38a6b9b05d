// What the time line shows, as values: events of /api/v1/history and the states of a part → bands, gaps and overlaps.
// Every time here is in ms since the epoch.

import {duration} from "./time.js";
import {timesInWords} from "./names.js";

/** What an alert calls it when nobody leads a tier, and when two do. */
export const NOBODY_LEADS = {zookeeper: "DruidHaQuorumLost", metadata: "DruidHaNoPrimary",
                      coordinator: "DruidHaNoLeader", overlord: "DruidHaNoLeader"};
const TWO_LEAD = {zookeeper: "DruidHaMultipleLeaders", metadata: "DruidHaSplitBrain",
                  coordinator: "DruidHaMultipleLeaders", overlord: "DruidHaMultipleLeaders"};

/** Fired and resolved alerts of history, and those that stand now → {alert, from, to, ...}. */
export function alertSpans(events, alerts, to) {
  const spans = new Map();
  for (const event of events) {
    if (!event.kind.startsWith("alert_")) continue;
    const from = Date.parse(event.since);
    const end = event.kind === "alert_resolved" ? Date.parse(event.at) : to;
    spans.set([event.tier, event.alert, event.node, from].join(" "),
              {alert: event.alert, tier: event.tier, node: event.node, severity: event.severity,
               from, to: end});
  }
  for (const alert of alerts) {
    const from = Date.parse(alert.since);
    const end = alert.state === "resolved" ? Date.parse(alert.resolved_at) : to;
    spans.set([alert.tier, alert.alert, alert.node, from].join(" "),
              {alert: alert.alert, tier: alert.tier, node: alert.node, severity: alert.severity,
               pending: alert.state === "pending", from, to: end, overSince: Date.parse(alert.over_since),
               isOpen: alert.state !== "resolved" && !alert.over_since});
  }
  return [...spans.values()].sort((a, b) => a.from - b.from);
}

/** The maintenance windows until `to`. The last event of a window has its true end. */
export function windowSpans(events, openWindows, to) {
  const all = [...events.map((event) => event.window).filter(Boolean), ...openWindows];
  return [...new Map(all.map((each) => [each.id, each])).values()].map(
    (each) => ({...each, from: Date.parse(each.from), to: Math.min(Date.parse(each.to), to)}));
}

/** Intervals that touch become one. */
function merged(intervals) {
  const all = [...intervals].sort((a, b) => a.from - b.from);
  const result = [];
  for (const each of all) {
    const last = result.at(-1);
    if (last && each.from <= last.to) last.to = Math.max(last.to, each.to);
    else result.push({...each});
  }
  return result;
}

/** What is left of `intervals` outside of `holes`. */
const without = (intervals, holes) => holes.reduce((rest, hole) => rest.flatMap(({from, to}) =>
  [{from, to: Math.min(to, hole.from)}, {from: Math.max(from, hole.to), to}].filter((each) => each.to > each.from)), intervals);

const STILL_OPEN_MS = 5000;
const MOST_STATES = 1000;  // in an answer of the agent

/** The states of a part, by an answer of /api/v1/availability. If it ends with the state `now`, that goes on until `to`. */
export function statesOf(found, name, now, to) {
  const states = (found?.clusters[0]?.parts[name]?.spans ?? [])
    .map((each) => ({state: each.state, from: Date.parse(each.from), to: Date.parse(each.to)}));
  const last = states.at(-1);
  if (now && last && Date.parse(found.to) - last.to < STILL_OPEN_MS) {
    states.push({state: last.state === "maintenance" ? last.state : now, from: last.to, to: Math.max(to, last.to)});
    if (states.at(-1).state === last.state) last.to = states.pop().to;
  }
  return states;
}

/** While no agent watched, or before the first one did, nothing is known. */
export function unseenSpans(events, from, to) {
  const spans = [];
  let since = null;
  let first = true;
  for (const event of events) {
    if (event.kind === "agent_stopped") since = Date.parse(event.at);
    if (event.kind !== "agent_started") continue;
    if (since !== null) spans.push({from: since, to: Date.parse(event.at)});
    else if (first && event === events[0]) spans.push({from, to: Date.parse(event.at)});
    since = null;
    first = false;
  }
  if (since !== null) spans.push({from: since, to});
  return spans.filter((each) => each.to > from && each.from < to);
}

export function leaderNow(tier) {
  const leading = tier.nodes.filter((node) => node.state === "leading");
  return (leading.find((node) => !node.note.startsWith("false")) || leading[0])?.node ?? null;
}

/**
 * One tier's lane from `from` to `to`. `events` are oldest first. `leads` is who leads at the end,
 * or null if that is not known. If it is undefined, the events tell. `states` are those of its part.
 */
export function laneOf(tier, leads, {events, spans, states, unseen}, from, to) {
  const bands = [];
  const gaps = [];
  let start = from;
  let leader;
  for (const event of events) {
    if (event.kind !== "leader_change" || event.tier !== tier) continue;
    const began = Date.parse(event.first_proof_of_new);
    // For ZooKeeper, it is only the time between two answers.
    const gap = tier === "zookeeper" ? 0 : event.gap_seconds * 1000;
    const ended = began - gap;
    if (event.from) bands.push({leader: event.from, from: start, to: ended});
    if (gap > 0) gaps.push({from: ended, to: began});
    start = began;
    leader = event.to;
  }
  if (leads || leader) bands.push({leader: leads || leader, from: start, to});
  const named = (name) => spans.filter((each) => each.tier === tier && each.alert === name);
  // An alert may stay open after its fault, so its own times are too long.
  const noFault = [...states.filter((each) => ["proved", "unknown"].includes(each.state)), ...unseen];
  const faults = (alerts) => without(alerts.map((each) => ({from: each.from, to: each.overSince || each.to})), noFault);
  const overlaps = events
    .filter((event) => event.kind === "overlap" && event.tier === tier)
    .map((event) => ({from: Date.parse(event.from), to: Date.parse(event.until)}));
  if (tier === "coordinator" || tier === "overlord") {  // the history has each overlap that has ended
    const ended = {from: -Infinity, to: Math.max(...overlaps.map((each) => each.to))};
    overlaps.push(...without(faults(named(TWO_LEAD[tier]).filter((each) => each.isOpen)), [ended]));
  } else {
    overlaps.push(...faults(named(TWO_LEAD[tier])));
  }
  gaps.push(...without(faults(named(NOBODY_LEADS[tier])), overlaps));
  return {tier, bands: bands.filter((band) => band.to > band.from),
          gaps: merged(gaps), overlaps: merged(overlaps), leads: leads === undefined ? leader : leads};
}

/** `band` without its beginning if no agent watched then: its text starts where it is seen. */
export const seenPart = (band, unseen) => unseen.reduce(
  (rest, each) => each.from <= rest.from && rest.from < each.to ? {...rest, from: each.to} : rest,
  band);

export const within = (intervals, from, to) =>
  intervals.filter((each) => each.to >= from && each.from <= to);
const total = (intervals, from, to) => intervals.reduce(
  (sum, each) => sum + Math.min(each.to, to) - Math.max(each.from, from), 0);

/** "broken for 42 s · not recorded for 30 min". */
export function stateWords(states, from, to) {
  if (states.length >= MOST_STATES && from < states[0].from) return `only the newest ${MOST_STATES} states are shown`;
  const seen = within(states, from, to);
  const msIn = (state) => state === "unrecorded" ? to - from - total(seen, from, to)
    : total(seen.filter((each) => each.state === state), from, to);
  return timesInWords(msIn).join(" · ") || "worked all the time";
}

/** "m2:8081 leads · 2 changes · no leader for 6.7 s · two leaders for 14 s". */
export function laneWords(lane, from, to) {
  const parts = [lane.leads ? `${lane.leads} leads`
    : lane.leads === null ? "no known leader" : "no change of leader is known"];
  const changes = within(lane.bands, from, to).length - 1;
  if (changes > 0) parts.push(changes === 1 ? "1 change" : `${changes} changes`);
  const gaps = within(lane.gaps, from, to);
  if (gaps.length) parts.push(`no leader for ${duration(total(gaps, from, to))}`);
  const overlaps = within(lane.overlaps, from, to);
  if (overlaps.length) parts.push(`two leaders for ${duration(total(overlaps, from, to))}`);
  return parts.join(" · ");
}
