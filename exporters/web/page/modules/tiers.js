// The cards: each tier, how many of its nodes are spare, and its nodes, which open their detail.

import {byId, element, part, reconcile, setAddress, setShape, setText, shape} from "./elements.js";
import {clockTime, utc} from "./time.js";
import {SEVERITY_SHAPES, TIERS} from "./names.js";
import {isFault} from "./state.js";
import {openNode} from "./node.js";

/** state of the API → class, shape and word; whatever is not known is hatched. */
const STATES = {
  up: ["serving", "serving", "serving"],
  leading: ["leading", "leading", "leading"],
  degraded: ["degraded", "degraded", "degraded"],
  down: ["down", "down", "down"],
  rejected: ["rejects", "rejects", "rejects requests"],
  silent: ["unknown", "unknown", "silent"],
  not_allowed: ["unknown", "unknown", "access denied"],
  unknown: ["unknown", "unknown", "unknown"],
  // Of supervisors, named queries and certificates.
  reading: ["serving", "serving", "reading"],
  stopped: ["down", "down", "stopped"],
  lost: ["down", "down", "lost"],
  not_publishing: ["down", "down", "not publishing"],
  completed: ["suspended", "paused", "completed"],
  suspended: ["suspended", "paused", "suspended"],
  not_watched: ["unknown", "unknown", "not watched"],
  works: ["serving", "serving", "works"],
  fails: ["down", "down", "fails"],
  fails_in_part: ["degraded", "degraded", "fails in part"],
  mistake: ["unknown", "unknown", "refused"],
  expiring: ["degraded", "degraded", "ends soon"],
};

const MAY_STOP = {yes: "may stop", not_now: "don't stop now", no: "don't stop"};

const LONG_TIER = 10;  // nodes; a longer list scrolls, and starts with those that do not serve

/** The tiers of the API, and cards for supervisors, named queries and certificates. */
function cardsOf({tiers, supervisors = [], named_queries: queries = [], certificates = []}) {
  const cards = [...tiers];
  if (supervisors.length) {
    const nodes = supervisors.map(({id, state, note}) => ({node: id, state, note}));
    const line = `${nodes.filter((node) => node.state === "reading").length} of ${nodes.length} supervisors read`;
    cards.push({tier: "ingestion", headroom: null, nodes, line});
  }
  if (queries.length) {
    const nodes = queries.map(({name, state, note}) => ({node: name, state, note}));
    const line = `${nodes.filter((node) => node.state === "works").length} of ${nodes.length} work`;
    cards.push({tier: "named_queries", headroom: null, nodes, line});
  }
  if (certificates.length) {
    const nodes = certificates.filter((each) => each.expiring)
      .map((each) => ({node: each.holder, state: "expiring", note: `${each.side}, ${utc(each.ends_at)}`}));
    const line = `${certificates.length} seen, the first ends ${utc(certificates.map((each) => each.ends_at).sort()[0])}`;
    cards.push({tier: "certificates", headroom: null, nodes, line});
  }
  return cards;
}

function inOrder({tier, nodes}) {
  const serves = (node) => ["up", "leading", "reading", "works"].includes(node.state);
  // There may be a thousand Historicals or supervisors. A line with their number stands for those that serve.
  if (["historical", "ingestion"].includes(tier) && nodes.length > LONG_TIER) return nodes.filter((node) => !serves(node));
  return nodes.length > LONG_TIER ? [...nodes].sort((a, b) => serves(a) - serves(b)) : nodes;
}

const LONG_NAME = 24;  // characters; in Kubernetes, a name takes five lines of a card

/** Leaves out the domain of a long name, if the rest belongs to one node only. */
function shortNames(nodes) {
  const hostOf = (node) => node.length > LONG_NAME && node.match(/^[a-z][^.:]*(?=\.)/i)?.[0];
  const times = new Map();
  for (const {node} of nodes) times.set(hostOf(node), (times.get(hostOf(node)) ?? 0) + 1);
  return new Map(nodes.map(({node}) => {
    const host = hostOf(node);
    const isEnough = host && times.get(host) === 1;
    return [node, isEnough ? `${host}…${node.slice(node.lastIndexOf(":"))}` : node];
  }));
}

function roomOf({tier, headroom, druid_tiers = []}) {
  if (headroom < 0) return tier === "historical" ? ["Lost", "segments"] : ["Stopped", "serving"];
  if (druid_tiers.some((each) => each.can_heal === false)) return ["No", "room to heal"];
  if (headroom === null) return ["?", "spare: unknown"];
  return [headroom === 0 ? "No" : String(headroom), "spare"];
}

/** Whether the tier has a headroom. Routers have none, because the cluster works without them. */
const hasRoom = (cluster, tier) => tier.tier in cluster.headroom;

/** A balancer may have no spare: its one address may move to another host. One copy of the data is a choice. */
const needsSpare = (tier) => tier.tier !== "balancer" && tier.tier !== "historical";

/** Whether this tier has the fewest spare nodes. False if all tiers have the same number. */
function isLeast(cluster, tier) {
  const known = (each) => hasRoom(cluster, each) && each.headroom !== null && needsSpare(each);
  const rooms = cluster.tiers.filter(known).map((each) => each.headroom);
  return known(tier) && tier.headroom === Math.min(...rooms) &&
    tier.headroom < Math.max(...rooms);
}

function tierClass(cluster, tier, worst) {
  if (worst?.severity === "critical" || (tier.headroom ?? 0) < 0) return "broken";
  const unsure = tier.nodes.some((node) => STATES[node.state][0] === "unknown");
  if (hasRoom(cluster, tier) ? tier.headroom === null : unsure) return "unsure";
  return worst || (tier.headroom === 0 && needsSpare(tier)) ? "tight" : "fine";
}

function makeTier() {
  const card = element("section", "tier");
  card.append(element("h3"), element("p", "room"), element("p", "trouble"), element("ul", "druid-tiers"),
    element("ul", "nodes"));
  part(card, "trouble").append(shape("cross"), element("span"));
  part(card, "room").append(element("b"), " ", element("span"));
  return card;
}

/** A line for each of Druid's tiers of Historicals, and the time of the last count. */
function dataLines(tier) {
  if (tier.line) return [tier.line];
  const lines = (tier.druid_tiers ?? []).map((each) => {
    const {name, serving, headroom, used_ratio} = each;
    const spare = headroom === null ? "" : `, ${roomOf({tier: tier.tier, headroom, druid_tiers: [each]}).join(" ").toLowerCase()}`;
    const full = used_ratio === undefined ? "" : `, ${Math.floor(100 * used_ratio)} % full`;
    return `${name}: ${serving} serving${spare}${full}`;
  });
  return tier.counted_at ? [...lines, `segments counted at ${clockTime(Date.parse(tier.counted_at))}`] : lines;
}

/** The warning about a stream has the tier `overlord`, because only one severity belongs to a tier and a name. */
const OTHER_CARD = {DruidHaIngestionStopped: "ingestion", DruidHaRowsNotPublished: "ingestion", DruidHaCertificateExpiring: "certificates"};
const cardOf = (alert) => OTHER_CARD[alert.alert] ?? alert.tier;

function drawTier(card, cluster, tier, alerts) {
  const worst = alerts.find((each) => cardOf(each) === tier.tier && each.state === "firing" && isFault(each));
  const least = isLeast(cluster, tier);
  card.className = `tier ${tierClass(cluster, tier, worst)}${least ? " least" : ""}`;
  card.setAttribute("aria-label", TIERS[tier.tier]);
  setText(card.querySelector("h3"), TIERS[tier.tier]);

  const trouble = part(card, "trouble");
  trouble.hidden = !worst;
  if (worst) {
    trouble.className = `trouble ${worst.severity}`;
    trouble.firstChild.style.color = "var(--state)";
    setShape(trouble.firstChild, SEVERITY_SHAPES[worst.severity]);
    setText(trouble.lastChild, worst.summary.replace(/\.$/, ""));
  }
  part(card, "room").hidden = !hasRoom(cluster, tier);
  const [count, words] = roomOf(tier);
  setText(card.querySelector(".room b"), count);
  setText(card.querySelector(".room span"), least && tier.headroom > 0 ? `${words}, the fewest` : words);
  reconcile(part(card, "druid-tiers"), dataLines(tier), String, () => element("li"), setText);
  const hasDetail = !tier.line;
  const names = shortNames(hasDetail ? tier.nodes : []);
  reconcile(part(card, "nodes"), inOrder(tier), (node) => node.node, () => makeNode(cluster, hasDetail),
            (item, node) => drawNode(item, node, names.get(node.node) ?? node.node));
}

function makeNode(cluster, hasDetail) {
  const item = element("li");
  const node = element(hasDetail ? "button" : "div", "node");
  const text = element("span");
  const what = element("span", "what");
  what.append(element("span", "word"), element("span", "note"), " ", element("span", "may-stop"));
  text.append(element("span", "name"), what);
  node.append(shape("unknown"), text);
  if (hasDetail) {
    node.type = "button";
    node.setAttribute("aria-haspopup", "dialog");
    node.addEventListener("click", () => openNode(cluster.name, item.dataset.key));
  }
  item.append(node);
  return item;
}

function drawNode(item, row, name) {
  const node = item.firstChild;
  const [className, mark, word] = STATES[row.state] || STATES.unknown;
  node.className = `node ${className}${row.note.startsWith("false") ? " false" : ""}`;
  setShape(part(node, "shape"), row.in_maintenance ? "paused" : mark);
  setAddress(part(node, "name"), name);
  node.title = row.node;
  setText(part(node, "may-stop"), MAY_STOP[row.ok_to_stop] ?? "");
  setText(part(node, "word"), row.in_maintenance ? `in maintenance, ${word}` : word);
  setText(part(node, "note"), row.note && !(row.state === "leading" && row.note === "leader")
    ? `, ${row.note}` : "");
}

export function drawTiers(cluster, alerts) {
  reconcile(byId("tiers"), cardsOf(cluster), (tier) => tier.tier, makeTier,
            (card, tier) => drawTier(card, cluster, tier, alerts));
}
