// Follows the agent: reads the document after each change that the event stream reports, and knows when the page is stale.

import {clock} from "./time.js";
import {LoginRefused, readDocument} from "./api.js";
import {showLatest} from "./state.js";

const READ_PAUSE_MS = 1000;     // in an outage, there are up to 20 changes a second
const HIDDEN_READ_MS = 30000;   // a browser may make this a minute
const STALE_AFTER_MS = 6000;   // three pulses missed: the stream is dead, whatever it says
const HIDDEN_STALE_AFTER_MS = 120000;
const STANDSTILL_MS = 30000;    // pulses without a newer snapshot: the agent watches no more

let isConnected = true;   // until a request fails
let isRefused = false;    // whether the agent refused the login of the last request
let stream = null;        // null while the tab is hidden
let listeningSince = 0;   // performance.now() when the stream was opened or closed

export function whyStale() {
  const silence = performance.now() - Math.max(clock.heardAt, listeningSince);
  if (!clock.heardAt) return "";
  if (isRefused) return "The agent refuses the login. Reload the page, and log in again.";
  if (!isConnected) return "The connection to the agent is lost.";
  if (silence > (stream ? STALE_AFTER_MS : HIDDEN_STALE_AFTER_MS)) {
    return "No new data comes from the agent.";
  }
  if (clock.heardAt - clock.movedAt > STANDSTILL_MS) {
    return "The agent answers, but it has stopped watching.";
  }
  return "";
}

export const isStale = () => whyStale() !== "";

// ---- reading ----

let changes = 0;        // how many the agent has reported
let changesShown = 0;   // how many of them the page shows
export let isReading = false;
let report = null;

function renew() {
  ++changes;
  if (!isReading) read();
}

async function read() {
  isReading = true;
  const newest = changes;
  const {doc = null, error} = await readDocument().then((doc) => ({doc}), (error) => ({error}));
  isRefused = error instanceof LoginRefused;
  setTimeout(() => {
    isReading = false;
    if (changesShown < changes) read();
  }, READ_PAUSE_MS);
  isConnected = doc !== null;
  if (doc) {
    changesShown = newest;
    showLatest(doc);
  }
  report();
}

/** Only a visible tab has a stream, because browsers allow six connections to a server. */
function listen() {
  if (stream) stream.close();
  stream = document.hidden ? null : new EventSource("api/v1/changes");
  listeningSince = performance.now();
  if (!stream) return;
  stream.onopen = () => { isConnected = true; };
  stream.addEventListener("changed", renew);
  stream.addEventListener("pulse", (event) => {
    if (changesShown === changes) clock.hear(JSON.parse(event.data).taken);
  });
  stream.onerror = () => {
    isConnected = false;
    report();
    // The browser opens an ended stream again, but not one that was refused.
    if (stream.readyState !== EventSource.CLOSED) return;
    setTimeout(listen, 2000);
    renew();  // a stream does not tell why it was refused
  };
}

/** Calls `onRead` after each try to read, and when the stream ends. */
export function follow(onRead) {
  report = onRead;
  document.addEventListener("visibilitychange", listen);
  renew();
  listen();
  setInterval(() => { if (document.hidden) renew(); }, HIDDEN_READ_MS);
}
