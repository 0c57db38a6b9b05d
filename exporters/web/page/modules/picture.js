// Draws the picture of a cluster: its groups of nodes, and the connections between them. Only what must be repaired is red.

import {element, part, reconcile, setAddress, setShape, setText, shape, showText} from "./elements.js";
import {TITLES, groupsOf, isWell} from "./groups.js";
import {STATES} from "./names.js";
import {openNode} from "./node.js";

/** state of the API → shape and word */
const CONNECTIONS = {
  proved: ["check", "works"], broken: ["cross", "fails, and must be repaired"], affected: ["degraded", "fails because of a node"],
  unknown: ["unknown", "unknown"], not_checked: ["", "not checked"],
};

const MOST_UNFOLDED = 5;  // nodes of a group
const MOST_UNFILTERED = 10;
const LONG_NAME = 24;     // characters; in Kubernetes, a name would take five lines

const NATURAL_ORDER = new Intl.Collator("en", {numeric: true});  // broker9 before broker10

/** Leaves out the domain of a long name, if the rest belongs to one node only. */
function shortNames(nodes) {
  const hostOf = (node) => node.length > LONG_NAME && !node.includes(" ") && node.match(/^[a-z][^.:]*(?=\..*:)/i)?.[0];
  const byHost = Map.groupBy(nodes, ({node}) => hostOf(node));
  return (node) => hostOf(node) && byHost.get(hostOf(node)).length === 1 ? `${hostOf(node)}…${node.slice(node.lastIndexOf(":"))}` : node;
}

function makeNode({opens}) {
  const item = element("li");
  const node = item.appendChild(element(opens ? "button" : "div", "node"));
  const text = element("span");
  const what = element("span", "what");
  what.append(element("span", "word"), element("span", "note"));
  text.append(element("span", "name"), " ", what);
  node.append(shape("unknown"), text);
  if (opens) {
    node.type = "button";
    node.setAttribute("aria-haspopup", "dialog");
  }
  return item;
}

function drawNode(node, row, name) {
  const [className, mark, word] = STATES[row.state] ?? STATES.unknown;
  const isPlanned = row.in_maintenance && !row.isCulprit;
  node.className = `node ${row.isCulprit ? "culprit" : isPlanned ? "planned" : className}`;
  node.title = row.node;
  setShape(part(node, "shape"), row.isCulprit ? "cross" : isPlanned ? "paused" : mark);
  setAddress(part(node, "name"), name);
  const repair = className === "serving" || className === "leading" ? "to repair" : `to repair: ${word}`;
  setText(part(node, "word"), row.isCulprit ? repair : isPlanned ? `in maintenance, ${word}` : word);
  const saysNothing = row.note === "leader" && !row.isCulprit || row.isCulprit && row.state === "up";
  setText(part(node, "note"), row.note && !saysNothing ? `, ${row.note}` : "");
}

function makeGroup({name}) {
  const group = element("section", "group");
  const head = element("div", "head");
  head.append(element("h3"), element("span", "room"));
  const fold = element("button", "fold");
  fold.type = "button";
  const filter = Object.assign(element("input", "filter"), {type: "search", placeholder: "Find", ariaLabel: "Find a node of this group"});
  group.append(head, element("p", "trouble"), filter, element("ul", "nodes"), fold, element("ul", "lines"));
  if (name in TITLES) group.style.gridArea = name;
  return group;
}

function stateOfGroup({nodes, isWatched, isCulprit, trouble}) {
  if (isCulprit || nodes.some((node) => node.isCulprit && node.state !== "cut")) return "at-fault";
  if (trouble) return "affected";
  if (!isWatched) return "unwatched";
  return nodes.some((node) => STATES[node.state]?.[0] === "unknown") ? "unsure" : "fine";
}

/** A large group shows only its culprits, and then some other nodes that are not well. A button counts the rest. */
function drawNodes(box, nodes, onOpen) {
  const rank = (node) => node.isCulprit ? 0 : !isWell(node) ? 1 : node.state === "leading" ? 2 : 3;
  const isLarge = nodes.length > MOST_UNFOLDED;
  const ordered = isLarge ? nodes.toSorted((a, b) => rank(a) - rank(b) || NATURAL_ORDER.compare(a.node, b.node)) : nodes;
  const first = ordered.filter((node) => rank(node) < 3).slice(0, MOST_UNFOLDED);
  const fold = part(box, "fold");
  const isOpen = fold.getAttribute("aria-expanded") === "true";
  const well = ordered.slice(first.length).filter(isWell).length;
  const others = nodes.length - first.length - well;
  fold.setAttribute("aria-expanded", isOpen);
  showText(fold, isLarge && [others && `${others} more with trouble`, well && `${well} healthy`].filter(Boolean).join(", "));
  fold.onclick = () => {
    fold.setAttribute("aria-expanded", !isOpen);
    drawNodes(box, nodes, onOpen);
  };
  const filter = part(box, "filter");
  filter.hidden = !isOpen || nodes.length <= MOST_UNFILTERED;
  filter.oninput = () => drawNodes(box, nodes, onOpen);
  const sought = filter.hidden ? "" : filter.value.trim().toLowerCase();
  const found = ordered.filter((row) => row.isCulprit || row.node.toLowerCase().includes(sought));
  const nameOf = shortNames(nodes);
  reconcile(part(box, "nodes"), isLarge && !isOpen ? first : found, (row) => row.node, makeNode, (item, row) => {
    drawNode(item.firstChild, row, nameOf(row.node));
    item.firstChild.onclick = row.opens ? () => onOpen(row.opens) : null;
  });
}

function drawGroup(box, group, onOpen) {
  const state = stateOfGroup(group);
  box.className = `group ${state}${group.isCulprit ? " culprit" : ""}`;
  setText(box.querySelector("h3"), group.title);
  setText(part(box, "room"), group.isWatched ? group.room ?? "" : "none watched");
  const prefix = group.isCulprit ? "To repair: " : state === "affected" && group.hasCauseElsewhere ? "Affected: " : "";
  showText(part(box, "trouble"), group.trouble ? prefix + group.trouble.summary : group.isCulprit && "The fault is here.");
  drawNodes(box, group.nodes, onOpen);
  reconcile(part(box, "lines"), group.lines ?? [], String, () => element("li"), setText);
}

function makeConnection({from, to}) {
  const line = element("div");
  line.style.gridArea = `${from}-${to}`;
  line.append(shape("check"), element("span", "for-ears"));
  return line;
}

function drawConnection(line, {from, to, state}) {
  const [mark, word] = CONNECTIONS[state];
  const isBackwards = from === "master" && (to === "historical" || to === "ingestion");
  line.className = `connection is-${state}${isBackwards ? " backwards" : ""}`;
  line.title = `From ${TITLES[from]} to ${TITLES[to]}: ${word}`;
  setShape(line.firstChild, mark || "check");
  setText(line.lastChild, line.title);
}

/** `at` is the past moment of the picture, or null. */
export function drawPicture(picture, cluster, alerts, at) {
  const groups = [...groupsOf(cluster, alerts).values()];
  const draw = (box, each) => each.from ? drawConnection(box, each) : drawGroup(box, each, (node) => openNode(cluster.name, node, at));
  const drawAll = (parent, items) => reconcile(parent, items, (each) => each.name ?? `${each.from}-${each.to}`,
                                               (each) => each.from ? makeConnection(each) : makeGroup(each), draw);
  const withConnections = (group) => [group, ...cluster.picture.connections.filter((each) => each.from === group.name)];
  drawAll(part(picture, "way"), groups.filter((each) => each.name in TITLES).flatMap(withConnections));
  drawAll(part(picture, "beside"), groups.filter((each) => !(each.name in TITLES)));
}
