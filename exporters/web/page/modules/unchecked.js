// What is not watched, with its remedy. And what could not be checked: one line per reason,
// however many invariants it keeps unknown.

import {byId, element, part, reconcile, setText} from "./elements.js";
import {TIERS} from "./names.js";

const REASONS_SHOWN = 5;

/** A remedy has its keys and commands in backquotes. */
function drawGaps(gaps) {
  byId("not-watched").hidden = gaps.length === 0;
  const make = ({remedy}) => {
    const item = element("li", "hatched");
    item.append(element("b"), element("p"));
    item.lastChild.append(...remedy.split("`").map((text, i) => i % 2 ? element("code", "", text) : text));
    return item;
  };
  reconcile(byId("gaps"), gaps, (gap) => gap.remedy, make, (item, gap) => setText(item.firstChild, gap.what));
}

export function drawUnchecked(cluster) {
  const reasons = new Map();
  for (const each of cluster.invariants) {
    if (each.state !== "unknown" || each.explained_by) continue;
    const reason = each.text || "No evidence yet.";
    if (!reasons.has(reason)) reasons.set(reason, new Set());
    reasons.get(reason).add(`${each.name} of ${each.node || TIERS[each.tier] || each.tier}`);
  }
  drawGaps(cluster.not_watched);
  byId("unchecked").hidden = reasons.size === 0;
  const lines = [...reasons].sort((a, b) => b[1].size - a[1].size);
  // Until everything was asked once, most reasons are that a question is still open.
  const shownAtOnce = cluster.complete ? REASONS_SHOWN : 0;
  byId("incomplete").hidden = cluster.complete;
  drawReasons(byId("unknowns"), lines.slice(0, shownAtOnce));
  drawReasons(byId("more-unknowns"), lines.slice(shownAtOnce));
  byId("more").hidden = lines.length <= shownAtOnce;
  setText(byId("more-title"), `${shownAtOnce ? "More reasons" : "All reasons"} (${lines.length - shownAtOnce})`);
}

function drawReasons(list, lines) {
  const make = () => {
    const item = element("li", "hatched");
    item.append(element("span", "reason"), " ", element("span", "asked"));
    return item;
  };
  reconcile(list, lines, ([reason]) => reason, make, (item, [reason, all]) => {
    const names = [...all];
    setText(part(item, "reason"), reason);
    setText(part(item, "asked"), names.length > 4
      ? `${names.slice(0, 3).join(", ")} and ${names.length - 3} more` : names.join(", "));
    item.title = names.join(", ");
  });
}
