// The lane of changes. A mark is a button: it lists its changes below the lane.

import {byId, element, place, reconcile, setText} from "./elements.js";
import {clockTime} from "./time.js";
import {addressAfter} from "./address.js";
import {redraw} from "./state.js";

export const MOST_CHANGES = 1000;  // that the page asks for
const MARK_REM = 1.5;  // the width of a mark in the style sheet

let opened = null;  // the key of a change whose mark is open

const keyOf = (change) => `${change.at} ${change.kind}`;
const counted = ({length}) => length === 1 ? "1 change" : `${length} changes`;

/** "… It went on until 14:09:10.", if the line stands for several events. */
export const textOf = ({text, from, to}) => to - from >= 1000 ? `${text} It went on until ${clockTime(to)}.` : text;

/** Changes share a mark if their own marks would cover each other. */
function marksOf(changes, view) {
  const rem = parseFloat(getComputedStyle(document.documentElement).fontSize);
  const markMs = (view.to - view.from) * MARK_REM * rem / byId("change-track").clientWidth;
  const marks = [];
  for (const change of changes) {
    const at = Math.min(Math.max(change.from, view.from), view.to - markMs);
    if (marks.length === 0 || at - marks.at(-1).from >= markMs) marks.push({from: at, to: at, changes: []});
    marks.at(-1).changes.push(change);
  }
  return marks;
}

function makeMark() {
  const button = element("button");
  button.type = "button";
  button.setAttribute("aria-controls", "change-list");
  button.addEventListener("click", () => {
    opened = button.getAttribute("aria-expanded") === "true" ? null : button.dataset.key;
    redraw();
  });
  return button;
}

function drawMark(button, {changes}, isOpen) {
  const [first] = changes;
  setText(button, changes.length === 1 ? "◆" : changes.length > 9 ? "9+" : String(changes.length));
  button.title = changes.length === 1 ? `${clockTime(first.from)}: ${first.text}` : `${counted(changes)} from ${clockTime(first.from)} on`;
  button.setAttribute("aria-label", button.title);
  button.setAttribute("aria-expanded", String(isOpen));
}

function makeLine() {
  const item = element("li");
  item.append(element("a", "inside"), element("span"));
  return item;
}

function drawLine(item, [, change]) {
  item.firstChild.href = addressAfter(change.at);
  setText(item.firstChild, clockTime(change.from));
  setText(item.lastChild, textOf(change));
}

/** `changes` are those in the view, oldest first; null if they are not known. `isCut`: older ones may be missing. */
export function drawChanges(changes, isCut, view) {
  const marks = marksOf(changes ?? [], view);
  const open = marks.find((mark) => mark.changes.some((each) => keyOf(each) === opened));
  reconcile(byId("change-marks"), marks, (mark) => keyOf(mark.changes[0]), makeMark, (button, mark) => {
    place(button, mark, view);
    drawMark(button, mark, mark === open);
  });
  reconcile(byId("change-list"), [...(open?.changes ?? []).entries()], ([index]) => String(index), makeLine, drawLine);
  const words = [changes?.length ? `${counted(changes)} · choose a mark to read what changed` : changes && !isCut && "no change was seen",
                 isCut && `only the newest ${MOST_CHANGES} changes are shown`];
  setText(byId("change-words"), words.filter(Boolean).join(" · ") || "not known");
}
