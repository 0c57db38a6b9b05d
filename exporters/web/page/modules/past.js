// Shows what the agent knew at a past moment, by its recording. A person chooses the moment with the
// slider below the time line, with date and time, by an event, or by a URL.

import {byId, setText} from "./elements.js";
import {ageing, clock, clockTime, duration} from "./time.js";
import {readDocument} from "./api.js";
import {named, remember} from "./address.js";
import {showPast} from "./state.js";
import {HOUR, markMoment, momentOfSlider, reveal, setZoom, zoomWindow} from "./timeline.js";

/** Shows by slider, line and words which moment is chosen. Asks nothing. */
function chooseMoment(ms) {
  const words = () => ms === null
    ? "Now. Move the slider to see the whole page as it was at another time."
    : `${clockTime(ms)}, ${duration(clock.now() - ms)} ago`;
  ageing.set(byId("moment-words"), words);
  setText(byId("moment-words"), words());
  byId("moment").setAttribute("aria-valuetext", ms === null ? "now" : clockTime(ms));
  if (ms !== null) {
    const zone = new Date(ms).getTimezoneOffset() * 60000;
    byId("date").value = new Date(ms - zone).toISOString().slice(0, 19);
  }
  markMoment(ms);
}

let followed = null;  // the `at` of the URL that was shown or tried last

/** Shows the moment that the URL names. */
export function followMoment() {
  if (named("at") === followed) return;
  followed = named("at");
  const ms = followed === null ? null : Date.parse(followed.replace(/ (?=\d\d:\d\d$)/, "+"));  // in a URL, + is a space
  if (Number.isNaN(ms)) refuse(`"${followed}" is not a time. Write it like 2026-11-24T08:15:00Z.`);
  else showMoment(ms, true);
}

/** The bar at the top. It also says so if a link leads to a moment that can't be shown. */
function drawBar(trouble = "") {
  byId("past").hidden = clock.past === null && !trouble;
  const seen = clock.past === null ? "the present" : `what was known at ${clockTime(clock.past)}`;
  setText(byId("past-time"), `${trouble} You see ${seen}.`.trim());
}

function refuse(why) {
  setText(byId("past-trouble"), why);
  chooseMoment(clock.past);
  drawBar(why);
}

async function showMoment(ms, isInUrl = false) {
  clearTimeout(showMoment.soon);
  showMoment.asked?.abort();  // so that the agent ends that look-up
  const asked = showMoment.asked = new AbortController();
  reveal(ms ?? clock.now());
  chooseMoment(ms);
  setText(byId("past-trouble"), ms === null ? "" : "The agent looks this up…");
  try {
    const doc = ms === null ? null : await readDocument(ms, asked);
    if (asked !== showMoment.asked) return;  // the slider has moved on
    showPast(doc);
    setText(byId("past-trouble"), "");
  } catch (error) {
    if (asked === showMoment.asked) refuse(`${clockTime(ms)} can't be shown: ${error.message}.`);
    return;
  }
  drawBar();
  if (isInUrl) return;
  followed = ms === null ? null : new Date(ms).toISOString();
  remember("at", followed);
}

setText(byId("zone"), Intl.DateTimeFormat().resolvedOptions().timeZone);
byId("moment").addEventListener("input", () => chooseMoment(momentOfSlider()));
byId("moment").addEventListener("change", () => {  // each arrow key is a change
  const wanted = momentOfSlider();
  clearTimeout(showMoment.soon);
  showMoment.soon = setTimeout(() => showMoment(wanted), 250);
});
byId("date-form").addEventListener("submit", (event) => {
  event.preventDefault();
  showMoment(Date.parse(byId("date").value));
});
byId("now").addEventListener("click", () => showMoment(null));
// In a day, a click shows its hour; in an hour, the moment.
byId("timeline").addEventListener("click", (event) => {
  const track = event.target.closest(".track");
  if (!track || event.target.closest("button")) return;
  const {left, width} = track.getBoundingClientRect();
  const {from, to, hours} = zoomWindow();
  const ms = from + (to - from) * (event.clientX - left) / width;
  if (hours <= 1) showMoment(ms);
  else setZoom(1, ms + HOUR / 2);
});
