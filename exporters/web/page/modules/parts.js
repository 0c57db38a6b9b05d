// The row of the seven parts: which of them work.

import {byId, element, part, reconcile, setShape, setText, shape} from "./elements.js";
import {PARTS, PART_STATES} from "./names.js";
import {isFault} from "./state.js";

const SHAPES = {proved: "check", broken: "cross", not_watched: "paused", recovering: "degraded"};

function makePart(name) {
  const item = element("li");
  item.append(element("b", "", PARTS[name]), shape("unknown"), " ", element("span", "word"));
  return item;
}

export function drawParts(cluster, alerts) {
  // A part stays broken until the end of a fault that came and went is proved.
  const outages = alerts.filter((each) => isFault(each) && each.severity === "critical");
  const isRecovering = outages.length > 0 && outages.every((each) => each.recovering_since);
  reconcile(byId("parts"), Object.keys(PARTS), String, makePart, (item, name) => {
    const state = isRecovering && cluster.parts[name] === "broken" ? "recovering" : cluster.parts[name] ?? "unknown";
    item.className = `is-${state}`;
    setShape(part(item, "shape"), SHAPES[state] ?? "unknown");
    setText(part(item, "word"), PART_STATES[state] ?? state);
  });
}
