// Time is counted from the agent's own clock, so that a wrong clock here changes no age.

import {setText} from "./elements.js";

export const clock = {
  taken: 0,        // ms since the epoch, the agent's
  heardAt: 0,      // performance.now() of the last event
  movedAt: 0,      // performance.now() of the last event with a newer `taken`
  past: null,      // ms since the epoch: the moment that is shown instead of now
  now() { return this.taken + (performance.now() - this.movedAt); },
  shown() { return this.past ?? this.now(); },
  hear(takenText) {
    const taken = Date.parse(takenText);
    this.heardAt = performance.now();
    if (taken !== this.taken) {
      this.taken = taken;
      this.movedAt = this.heardAt;
    }
  },
};

export function duration(ms) {
  const s = Math.max(0, ms) / 1000;
  if (s < 10) return `${s.toFixed(1)} s`;
  if (s < 60) return `${Math.floor(s)} s`;
  const min = Math.floor(s / 60);
  if (min < 60) return s < 600 ? `${min} min ${Math.floor(s % 60)} s` : `${min} min`;
  const h = Math.floor(min / 60);
  return h < 48 ? `${h} h ${min % 60} min` : `${Math.floor(h / 24)} days`;
}

const sameDay = (a, b) => a.toDateString() === b.toDateString();

const TIME_OF_DAY = new Intl.DateTimeFormat(
  [], {hourCycle: "h23", hour: "2-digit", minute: "2-digit", second: "2-digit", timeZoneName: "short"});

export function clockTime(ms) {
  const at = new Date(ms);
  const time = TIME_OF_DAY.format(at);
  const now = new Date(clock.now());
  if (sameDay(at, now)) return time;
  const year = at.getFullYear() === now.getFullYear() ? undefined : "numeric";
  return `${at.toLocaleDateString([], {day: "numeric", month: "short", year})} ${time}`;
}

export const utc = (ms) => new Date(ms).toISOString().replace("T", " ").replace(/\.\d+Z$/, " UTC");

/** Each text that ages, refreshed twice a second: element → () => text. */
export const ageing = new Map();

export function refreshAges() {
  for (const [element, text] of ageing) {
    if (!element.isConnected) ageing.delete(element);
    else setText(element, text());
  }
}

export function setTime(time, at, text) {
  const ms = Date.parse(at);
  time.dateTime = at;
  time.dataset.utc = utc(ms);
  ageing.set(time, () => text(ms));
  setText(time, text(ms));
}

export const ago = (ms) => `${duration(clock.shown() - ms)} ago`;
