// Shows what the agent knew at a past moment, by its recording. A person chooses the moment with the
// slider below the time line, with date and time, or by an event.

import {byId, setText} from "./elements.js";
import {ageing, clock, clockTime, duration} from "./time.js";
import {readDocument} from "./api.js";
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

async function showMoment(ms) {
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
    if (asked !== showMoment.asked) return;
    setText(byId("past-trouble"), `${clockTime(ms)} can't be shown: ${error.message}.`);
    chooseMoment(clock.past);
    return;
  }
  byId("past").hidden = ms === null;
  if (ms !== null) setText(byId("past-time"), `You see what was known at ${clockTime(clock.past)}.`);
}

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
byId("event-rows").addEventListener("click", ({target}) => {
  if (!target.closest("button")) return;
  scrollTo(0, 0);
  showMoment(Date.parse(target.closest("tr").dataset.at) + 1000);  // a second later, its consequences are known
});
// In a day, a click shows its hour; in an hour, the moment.
byId("timeline").addEventListener("click", (event) => {
  const track = event.target.closest(".track");
  if (!track) return;
  const {left, width} = track.getBoundingClientRect();
  const {from, to, hours} = zoomWindow();
  const ms = from + (to - from) * (event.clientX - left) / width;
  if (hours <= 1) showMoment(ms);
  else setZoom(1, ms + HOUR / 2);
});
