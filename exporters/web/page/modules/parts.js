// The row of the seven parts: which of them work.

import {byId, element, part, reconcile, setShape, setText, shape} from "./elements.js";
import {PARTS, PART_STATES} from "./names.js";

const SHAPES = {proved: "check", broken: "cross", not_watched: "paused"};

function makePart(name) {
  const item = element("li");
  item.append(element("b", "", PARTS[name]), shape("unknown"), " ", element("span", "word"));
  return item;
}

export function drawParts(cluster) {
  reconcile(byId("parts"), Object.keys(PARTS), String, makePart, (item, name) => {
    const state = cluster.parts[name] ?? "unknown";
    item.className = `is-${state}`;
    setShape(part(item, "shape"), SHAPES[state] ?? "unknown");
    setText(part(item, "word"), PART_STATES[state]);
  });
}
