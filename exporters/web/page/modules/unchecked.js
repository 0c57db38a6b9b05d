// What could not be checked. First what a person can change, with its remedy; then one line per
// reason, however many invariants it keeps unknown.

import {byId, element, inWords, part, reconcile, setText} from "./elements.js";
import {TIERS} from "./names.js";

const REASONS_SHOWN = 5;

/** Questions that are refused for one reason, to several nodes maybe, with one remedy. */
function drawRefused(cluster) {
  const groups = new Map();
  for (const each of cluster.refused_questions) {
    const key = [each.question, each.reason, each.said, each.remedy].join(" ");
    if (!groups.has(key)) groups.set(key, {...each, nodes: []});
    groups.get(key).nodes.push(each.node);
  }
  const make = () => {
    const item = element("li", "hatched");
    item.append(element("b", "asked-of"), " ", element("span", "said"), element("p", "remedy"));
    return item;
  };
  reconcile(byId("refused"), [...groups], ([key]) => key, make, (item, [, group]) => {
    setText(part(item, "asked-of"), `${group.nodes.join(", ")}: ${group.question}`);
    const said = group.said ? `: ${group.said}` : "";
    setText(part(item, "said"), `(${inWords(group.reason)}${said})`);
    setText(part(item, "remedy"), group.remedy);
  });
  return groups.size;
}

export function drawUnchecked(cluster) {
  const reasons = new Map();
  for (const each of cluster.invariants) {
    if (each.state !== "unknown" || each.explained_by) continue;
    const reason = each.text || "No evidence yet.";
    if (!reasons.has(reason)) reasons.set(reason, new Set());
    reasons.get(reason).add(`${each.name} of ${each.node || TIERS[each.tier] || each.tier}`);
  }
  const refused = drawRefused(cluster);
  byId("unchecked").hidden = reasons.size + refused === 0;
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
