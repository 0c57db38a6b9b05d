// Keeps the keyboard's focus in its place when the element that had it is moved, hidden or removed.

import {byId} from "./elements.js";

let places = [];  // the element with the focus, then the sections around it

document.addEventListener("focusin", ({target}) => {
  places = [];
  for (let place = target; place; place = place.parentElement?.closest("section, dialog")) places.push(place);
});
// A person may also take the focus away.
document.addEventListener("pointerdown", () => { places = []; });
document.addEventListener("keydown", ({key}) => { if (key === "Tab") places = []; });

/** Call it after the page has changed. */
export function keepFocus() {
  if (places.length === 0 || document.activeElement !== document.body) return;
  for (const place of [...places, byId("verdict")]) {
    if (place.matches("section")) place.tabIndex = -1;
    place.focus({preventScroll: true});
    if (document.activeElement === place) return;
  }
}
