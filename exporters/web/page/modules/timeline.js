// The time line of a day or an hour: a lane for each part, the alerts and changes below, and the same as a table.

import {byId, element, part, place, reconcile, setText, showText} from "./elements.js";
import {clock, clockTime, setTime, utc} from "./time.js";
import {PARTS, PART_STATES, SEVERITIES, TIERS} from "./names.js";
import {alertsOf, currentCluster, faultsOf, latest} from "./state.js";
import {apiPath} from "./api.js";
import {addressAfter} from "./address.js";
import {isStale} from "./live.js";
import {Lookup} from "./lookup.js";
import {MOST_CHANGES, drawChanges, textOf} from "./changes.js";
import {NOBODY_LEADS, alertSpans, laneOf, laneWords, leaderNow, seenPart, stateWords, statesOf, unseenSpans, windowSpans, within} from "./lanes.js";

export const HOUR = 3600000;
const DAY = 24 * HOUR;
const HISTORY_RENEWED_MS = 60000;
// The events of this time before an earlier day tell who led when it began, and what fired already.
const BEFORE_EARLIER_DAY = 7 * DAY;

const pastEvents = new Lookup(redrawTimeline);
const pastStates = new Lookup(redrawTimeline);
const pastChanges = new Lookup(redrawTimeline);
const zoom = {hours: 24, end: null, isChosen: false};  // `end` null: until now, and on with it

const oldestFirst = (a, b) => Date.parse(a.at) - Date.parse(b.at);
const knownEvents = () => pastEvents.found?.events.sort(oldestFirst) ?? [];

/** Oldest first. A rolling restart is one change. */
const knownChanges = () => pastChanges.found?.changes
  .map((each) => ({...each, from: Date.parse(each.at), to: Date.parse(each.until)})).reverse() ?? [];

/** Whether the agent may have left out changes after this time. */
const lacksChanges = (ms) => pastChanges.found?.changes.length >= MOST_CHANGES && Date.parse(pastChanges.found.changes.at(-1).at) > ms;

function historyTrouble() {
  const error = pastEvents.error || pastStates.error || pastChanges.error;
  if (error) return `History can't be shown: ${error}.`;
  const {source, storage} = pastEvents.found ?? {};
  return source === "memory" && storage &&
    `Older events are missing, because the agent can't use its disk: ${storage.last_error || "it does not answer"}.`;
}

export function redrawTimeline() {
  const cluster = latest && currentCluster(latest);
  if (cluster) drawTimeline(cluster, alertsOf(cluster, latest));
}

/** Asks again when leaders, parts, alerts or maintenance windows are others than before. */
export function followHistory() {
  const cluster = latest && currentCluster(latest);
  if (!cluster) return;
  const {from, to, now, isEarlier} = zoomWindow();
  const when = {subject: [cluster.name, isEarlier && [from, to]].join(), maxAgeMs: HISTORY_RENEWED_MS};
  const period = {cluster: cluster.name, to: isEarlier ? to : null};
  const windows = cluster.windows.map((each) => each.id);
  pastEvents.follow({...when, state: cluster.tiers.map(leaderNow) + faultsOf(cluster, alertsOf(cluster, latest)) + windows,
                     path: apiPath("history", {...period, limit: "1000", from: isEarlier ? from - BEFORE_EARLIER_DAY : null})});
  pastStates.follow({...when, state: faultsOf(cluster, []),
                     path: apiPath("availability", {...period, details: "true", from: isEarlier ? from : now - DAY})});
  pastChanges.follow({...when, state: faultsOf(cluster, alertsOf(cluster, latest)), path: apiPath(
    "incidents", {...period, brief: "true", limit: String(MOST_CHANGES), from: (isEarlier ? to : now) - DAY})});
}

/** What the time line shows. `isEarlier`: it begins before the last day. */
export function zoomWindow() {
  const now = clock.now();
  const to = Math.min(zoom.end ?? now, now);
  const from = to - zoom.hours * HOUR;
  return {from, to, now, hours: zoom.hours, isEarlier: from < now - DAY};
}

export function setZoom(hours, end) {
  zoom.isChosen = true;
  zoom.hours = hours;
  zoom.end = end === null || end >= clock.now() ? null : end;
  followHistory();
  redrawTimeline();
}

/** Moves the time line, if it does not have this moment. */
export function reveal(ms) {
  const {from, to} = zoomWindow();
  if (ms < from || ms > to) setZoom(zoom.hours, ms + zoom.hours * HOUR / 2);
}

// ---- the chosen moment ----

let chosenMs = null;  // the moment that a person has chosen, in ms since the epoch; null: now

/** The line through the lanes at the chosen moment. */
const chosenMoment = () => chosenMs === null ? []
  : [{kind: "moment", from: chosenMs, to: chosenMs, text: "", title: "the moment shown"}];

export function markMoment(ms) {
  chosenMs = ms;
  redrawTimeline();
}

/** Called when the time line moves: the slider stays at the chosen moment. */
function placeMoment(view) {
  const slider = byId("moment");
  const part = ((chosenMs ?? view.now) - view.from) / (view.to - view.from);
  slider.value = slider.max * Math.min(Math.max(part, 0), 1);
}

export function momentOfSlider() {
  const {from, to} = zoomWindow();
  const part = byId("moment").valueAsNumber / byId("moment").max;
  return part === 1 && zoom.end === null ? null : from + part * (to - from);
}

// ---- drawing ----

function drawSpans(track, spans, view) {
  reconcile(track, within(spans, view.from, view.to),
            (each) => `${each.kind} ${each.from} ${each.title}`,
            () => element("span"), (item, each) => {
    item.className = each.kind;
    place(item, each, view);
    setText(item, each.text);
    item.title = `${each.title} ${clockTime(each.from)} to ${clockTime(each.to)}`;
  });
}

/** A track for the states of the part; and one for its leaders, if it has any. */
function makeLane(name) {
  const lane = element("div", "lane");
  const tracks = element("div");
  tracks.append(element("div", "track states"), element("div", "track leaders"));
  for (const track of tracks.children) track.setAttribute("aria-hidden", "true");
  lane.append(element("h3", "", PARTS[name]), tracks, element("p", "words"));
  return lane;
}

function drawLane(item, lane, {states, unseen}, view) {
  const isUnseen = unseen.some((each) => each.from <= view.from && view.to <= each.to);
  const words = [lane && !isUnseen && laneWords(lane, view.from, view.to), pastStates.found && stateWords(states, view.from, view.to)];
  setText(part(item, "words"), words.filter(Boolean).join(" · "));
  drawSpans(part(item, "states"), [
    ...states.map((each) => ({...each, kind: `is-${each.state}`, text: "", title: PART_STATES[each.state]})),
    ...(lane ? [] : chosenMoment()),
  ], view);
  part(item, "leaders").hidden = !lane;
  if (!lane) return;
  const leaders = [...new Set(lane.bands.map((band) => band.leader))].sort();
  drawSpans(part(item, "leaders"), [
    ...lane.bands.map((band) => ({...seenPart(band, unseen), kind: `band leader${leaders.indexOf(band.leader) % 4}`,
                                  text: band.leader, title: `${band.leader} led`})),
    ...unseen.map((each) => ({...each, kind: "unseen", text: "", title: "nothing is known"})),
    ...lane.gaps.map((each) => ({...each, kind: "gap", text: "", title: "no leader"})),
    ...lane.overlaps.map((each) => ({...each, kind: "overlap", text: "", title: "two leaders"})),
    ...chosenMoment(),
  ], view);
}

function drawAlertLane(spans, view) {
  const fired = spans.filter((each) => !each.pending && SEVERITIES.includes(each.severity));
  const marks = {critical: "✕", warning: "▲", info: "●"};
  const aboutIt = (each) =>
    `${each.severity}: ${each.tier} ${each.alert.replace(/^DruidHa/, "")} ${each.node}`;
  drawSpans(byId("alert-track"), [
    ...fired.map((each) => (
      {...each, kind: `mark ${each.severity}`, text: marks[each.severity], title: aboutIt(each)})),
    ...chosenMoment(),
  ], view);
  const count = within(fired, view.from, view.to).length;
  setText(byId("alert-words"), count === 0 ? "no alerts" : count === 1 ? "1 alert" : `${count} alerts`);
}

function drawChangeLane(view) {
  const changes = within(knownChanges(), view.from, view.to);
  drawSpans(byId("change-spans"), [
    ...changes.filter((each) => each.to > each.from).map((each) => ({...each, kind: "lasting", text: "", title: ""})),
    ...chosenMoment(),
  ], view);
  drawChanges(pastChanges.found && changes, lacksChanges(view.from), view);
}

function drawWindowLane(spans, view) {
  const count = within(spans, view.from, view.to).length;
  byId("window-lane").hidden = count === 0;
  drawSpans(byId("window-track"), spans.map(
    (each) => ({...each, kind: "band leader0", text: each.title, title: each.text})), view);
  setText(byId("window-count"), count === 1 ? "1 window" : `${count} windows`);
}

const hourAndMinute = (ms) => new Date(ms).toLocaleTimeString(
  [], {hourCycle: "h23", hour: "2-digit", minute: "2-digit"});

/** Round times in the reader's zone. */
function drawAxis(view) {
  const step = zoom.hours * HOUR / (zoom.hours === 24 ? 4 : zoom.hours < 1 ? 5 : 6);
  const shift = new Date(view.to).getTimezoneOffset() * 60000;
  const ticks = [];
  const first = Math.ceil((view.from - shift) / step) * step + shift;
  for (let at = first; at < view.to; at += step) ticks.push(at);
  reconcile(byId("axis"), ticks, String, () => element("span"), (item, at) => {
    place(item, {from: at, to: at}, view);
    const hasRoom = view.to - at > (view.to - view.from) / 8;
    setText(item, hasRoom ? hourAndMinute(at) : "");
    item.title = utc(at);
  });
}

function drawZoom(view) {
  const hour = zoom.hours === 1;
  byId("zoom-day").setAttribute("aria-pressed", String(zoom.hours === 24));
  byId("zoom-hour").setAttribute("aria-pressed", String(hour));
  byId("later").disabled = byId("newest").disabled = zoom.end === null;
  byId("timeline").classList.toggle("hour", zoom.hours <= 1);
  const end = zoom.end === null ? "now" : clockTime(view.to);
  setText(byId("span"), `${clockTime(view.from)} to ${end}`);
}

const whereOf = (event) => event.isChange ? "Change" : event.window || event.acceptance ? "Maintenance" : TIERS[event.tier] || "Agent";

function drawTable() {
  const {from: begin, to} = zoomWindow();
  const isShown = (event) => Date.parse(event.at) >= begin && (zoom.end === null || Date.parse(event.at) <= to);
  const changes = knownChanges().map((each) => ({...each, text: textOf(each), isChange: true}));
  const events = [...knownEvents(), ...changes].filter(isShown).sort(oldestFirst);
  const count = events.length === 1 ? "1 event" : `${events.length} events`;
  const isCut = (pastEvents.found?.more && knownEvents().every((event) => Date.parse(event.at) >= begin)) || lacksChanges(begin);
  setText(byId("events-title"), `As a table: ${count}${isCut ? ", the newest" : ""}`);
  const make = () => {
    const row = element("tr");
    const when = element("th");
    when.scope = "row";
    when.append(element("time"));
    const show = element("td");
    show.append(element("a", "inside", "Show"));
    row.append(when, element("td"), element("td"), show);
    return row;
  };
  reconcile(byId("event-rows"), byId("events").open ? events.toReversed() : [],
            (event) => [event.at, event.tier, event.kind, event.text].join(" "), make,
            (row, event) => {
    row.querySelector("a").href = addressAfter(event.at);
    setTime(row.firstChild.firstChild, event.at, clockTime);
    row.querySelector("a").setAttribute(
      "aria-label", `Show what was known at ${clockTime(Date.parse(event.at))}`);
    setText(row.children[1], whereOf(event));
    setText(row.children[2], event.text);
  });
}

/**
 * Who leads at the end of an earlier day; undefined if its events tell. Without a change of leader,
 * it is the one of the moment shown, if that is in this day.
 */
function leaderThen(tier, {from, to}) {
  const hasChanged = knownEvents().some((event) => event.kind === "leader_change" && event.tier === tier);
  if (hasChanged || clock.past === null || clock.past < from || clock.past > to) return undefined;
  const then = currentCluster()?.tiers.find((each) => each.tier === tier);
  return (then && leaderNow(then)) ?? undefined;
}

/** Until the reader chooses: the shortest time that has all since the agent's first start. */
function fitZoom() {
  if (zoom.isChosen) return;
  const [first] = knownEvents();
  const known = first?.kind === "agent_started" ? clock.now() - Date.parse(first.at) : DAY;
  zoom.hours = [1 / 12, 1 / 4, 1, 6].find((hours) => hours * HOUR >= known) ?? 24;
}

function drawTimeline(cluster, alerts) {
  fitZoom();
  const view = zoomWindow();
  const [from, to] = view.isEarlier ? [view.from, view.to] : [view.now - DAY, view.now];
  const events = knownEvents();
  const spans = alertSpans(events, alerts, to);
  const unseen = unseenSpans(events, from, to);
  const leads = (tier) => view.isEarlier ? leaderThen(tier.tier, view) : leaderNow(tier);
  const isLive = !view.isEarlier && !isStale() && !pastStates.error;
  reconcile(byId("lanes"), Object.keys(PARTS), String, makeLane, (item, name) => {
    const known = {events, spans, unseen, states: statesOf(pastStates.found, name, isLive && cluster.parts[name], to)};
    const tier = name in NOBODY_LEADS && cluster.tiers.find((each) => each.tier === name);
    drawLane(item, tier && laneOf(name, leads(tier), known, from, to), known, view);
  });
  drawAlertLane(spans, view);
  drawChangeLane(view);
  drawWindowLane(windowSpans(events, cluster.windows, to), view);
  drawAxis(view);
  drawZoom(view);
  placeMoment(view);
  drawTable();
  showText(byId("history-error"), historyTrouble());
}

/** Moves the time line by so many days or hours, as it shows. */
const turn = (pages) => setZoom(zoom.hours, zoomWindow().to + pages * zoom.hours * HOUR);

byId("zoom-day").addEventListener("click", () => setZoom(24, zoom.end && zoom.end + 12 * HOUR));
byId("zoom-hour").addEventListener("click", () => setZoom(1, chosenMs ? chosenMs + HOUR / 2 : zoom.end));
byId("earlier").addEventListener("click", () => turn(-1));
byId("later").addEventListener("click", () => turn(1));
byId("newest").addEventListener("click", () => setZoom(zoom.hours, null));
byId("events").addEventListener("toggle", drawTable);
addEventListener("resize", redrawTimeline);  // the width decides which changes share a mark
