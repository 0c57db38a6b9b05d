// The page shows one document, {agent, version, taken, clusters, alerts}. It reads it from the API
// after each change that the event stream tells. The page computes nothing that the agent already knows.

const SEVERITIES = ["critical", "warning", "info"];
const READ_PAUSE_MS = 1000;     // in an outage, there are up to 20 changes a second
const HIDDEN_READ_MS = 30000;   // a browser may make this a minute
const SILENCE_TOLD_MS = 6000;   // three pulses missed: the stream is dead, whatever it says
const HIDDEN_SILENCE_TOLD_MS = 120000;
const STANDSTILL_MS = 30000;    // pulses without a newer snapshot: the agent watches no more

// ---- which cluster is shown ----

let latest = null;     // the newest document
let shown = null;      // the same, or one of a past moment
let chosen = null;     // name of the cluster that a person chose

function clusterRank(cluster) {
  return cluster.stands === false ? 0 : cluster.stands === null ? 1 : 2;
}

const worstFirst = (clusters) => [...clusters].sort((a, b) => clusterRank(a) - clusterRank(b));

/** The one that was asked for; else the one that is worst off. */
function currentCluster({clusters} = shown) {
  return clusters.find((each) => each.name === chosen) || worstFirst(clusters)[0];
}

function chooseByHash() {
  if (location.hash === "#wrong") return;  // a place on the page, no cluster
  chosen = decodeURIComponent(location.hash.slice(1)) || null;
  if (shown && shown.clusters.some((each) => each.name === chosen)) draw();
}

const CLUSTER_MARKS = [["cross", "not healthy", "var(--bad)"],
                       ["unknown", "not known", "var(--quiet)"],
                       ["check", "healthy", "var(--good)"]];

function drawClusters() {
  const current = currentCluster();
  const make = () => {
    const item = element("li");
    const link = element("a");
    link.append(shape("check"), element("span", "name"), element("span", "for-ears"));
    item.append(link);
    return item;
  };
  reconcile(byId("clusters"), worstFirst(shown.clusters), (each) => each.name, make, (item, each) => {
    const link = item.firstChild;
    const [mark, word, colour] = CLUSTER_MARKS[isStale() ? 1 : clusterRank(each)];
    link.href = `#${encodeURIComponent(each.name)}`;
    setShape(link.firstChild, mark);
    link.firstChild.style.color = colour;
    setText(part(link, "name"), each.name);
    setText(part(link, "for-ears"), `, ${word}`);
    if (each === current) link.setAttribute("aria-current", "page");
    else link.removeAttribute("aria-current");
  });
}

// ---- the verdict ----

/** The first sentence about a cluster, and the others. */
function sentencesOf(cluster) {
  const all = cluster.sentence || `Nothing is known about ${cluster.name} yet.`;
  const [, first, rest] = all.match(/^(.*?[.!?])\s+(.*)$/s) || [null, all, ""];
  return [first, rest];
}

function drawVerdict(cluster) {
  const [first, rest] = sentencesOf(cluster);
  setText(byId("sentence"), first);
  setText(byId("rest"), rest);
  setText(byId("past-sentence"), first);
  byId("verdict").className = cluster.stands === false ? "unhealthy" : "";
}

/** Title and icon tell how the cluster is now, also while the page shows a past moment. */
function drawTab() {
  const cluster = currentCluster(latest);
  if (!cluster) return;
  const text = isStale() ? `? stale: ${cluster.name}`
    : `${cluster.stands === false ? "✕ " : ""}${sentencesOf(cluster)[0]}`;
  setText(document.querySelector("title"), `${text} · druidwatch`);
  drawIcon(isStale() ? null : cluster.stands);
}

function drawIcon(stands) {
  const [colour, mark] = stands === false ? ["%23c11f2b", "M10 10l12 12m0-12l-12 12"] :
    stands === null ? ["%23777", "M12 12a4 4 0 1 1 4 5v3"] :
    ["%2317713a", "M9 17l5 5 9-12"];
  const svg = "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 32 32'>" +
    `<circle cx='16' cy='16' r='16' fill='${colour}'/>` +
    `<path d='${mark}' fill='none' stroke='white' stroke-width='4' stroke-linecap='round'/></svg>`;
  const href = `data:image/svg+xml,${svg}`;
  if (byId("icon").getAttribute("href") !== href) byId("icon").setAttribute("href", href);
}

/** Says a change aloud once; durations alone are no change. */
function announce(cluster, alerts) {
  const firing = alerts.filter((each) => each.state === "firing").map(alertKey).sort().join();
  const state = `${cluster.name} ${cluster.stands} ${firing}`;
  if (announce.last === state) return;
  announce.last = state;
  setText(byId("announcer"), cluster.sentence);
}

// ---- the whole ----

function severityRank(alert) {
  const phase = {firing: 0, pending: 1, resolved: 2}[alert.state];
  return phase * 10 + SEVERITIES.indexOf(alert.severity);
}

/**
 * The alerts of this cluster and of the agent itself. Leaves out the Watchdog, which has no
 * severity.
 */
function alertsOf(cluster, {alerts} = shown) {
  return alerts
    .filter((each) => each.druid_cluster === cluster.name || each.druid_cluster === "")
    .filter((each) => SEVERITIES.includes(each.severity))
    .sort((a, b) => severityRank(a) - severityRank(b));
}

function draw() {
  setText(byId("agent"), `agent ${shown.agent}, druidwatch ${shown.version}`);
  drawClusters();
  drawTab();
  const cluster = currentCluster();
  if (!cluster) {
    setText(byId("sentence"), "No cluster is configured.");
    return;
  }
  const alerts = alertsOf(cluster);
  drawVerdict(cluster);
  reconcile(byId("tiers"), cardsOf(cluster), (tier) => tier.tier, makeTier,
            (card, tier) => drawTier(card, cluster, tier, alerts));
  drawWrong(cluster, alerts);
  drawUnchecked(cluster);
  redrawTimeline();
  if (shown === latest) followHistory(cluster, alerts);
  followNode();
  arrange(alerts);
  announce(cluster, alerts);
}

/** Shows the alerts above the tiers, so that nobody must scroll to them. */
function arrange(alerts) {
  const urgent = alerts.some((each) => each.state !== "resolved" && each.severity !== "info");
  const [first, second] = urgent ? ["wrong", "tiers-section"] : ["tiers-section", "wrong"];
  if (byId(first).nextElementSibling !== byId(second)) byId(second).before(byId(first));
}

function show(doc) {
  latest = doc;
  if (clock.past === null) shown = doc;
  clock.hear(doc.taken);
  document.body.classList.remove("waiting");
  if (shown === latest) draw();
  drawLiveness();
}

// ---- whether what is shown is still true ----

let isConnected = true;   // until a request fails
let stream = null;        // null while the tab is hidden
let listeningSince = 0;   // performance.now() when the stream was opened or closed

function whyStale() {
  const silence = performance.now() - Math.max(clock.heardAt, listeningSince);
  if (!clock.heardAt) return "";
  if (!isConnected) return "The connection to the agent is lost.";
  if (silence > (stream ? SILENCE_TOLD_MS : HIDDEN_SILENCE_TOLD_MS)) {
    return "No new data comes from the agent.";
  }
  if (clock.heardAt - clock.movedAt > STANDSTILL_MS) {
    return "The agent answers, but it has stopped watching.";
  }
  return "";
}

const isStale = () => whyStale() !== "";

function drawLiveness() {
  const why = whyStale();
  const stale = byId("stale");
  document.body.classList.toggle("stale", why !== "");
  stale.hidden = why === "";
  if (why) {
    const since = clock.taken;
    setText(stale, `Stale since ${clockTime(since)}. ${why} What you see may no longer be true.`);
    setText(byId("live"), `stale, ${duration(clock.now() - since)} old`);
  } else if (clock.heardAt) {
    setText(byId("live"), `live, ${duration(performance.now() - clock.heardAt)} ago`);
  }
  if (!latest) return;
  drawClusters();
  drawTab();
}

// ---- reading ----

let changes = 0;        // how many the agent has told
let changesShown = 0;   // how many of them the page shows
let isReading = false;

function renew() {
  ++changes;
  if (!isReading) read();
}

async function read() {
  isReading = true;
  const newest = changes;
  const doc = await readDocument().catch(() => null);
  setTimeout(() => {
    isReading = false;
    if (changesShown < changes) read();
  }, READ_PAUSE_MS);
  isConnected = doc !== null;
  if (doc) {
    changesShown = newest;
    show(doc);
  } else {
    drawLiveness();
    if (!latest) setText(byId("sentence"), "The agent has no data yet.");
  }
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
    drawLiveness();
    // The browser opens an ended stream again, but not one that was refused.
    if (stream.readyState === EventSource.CLOSED) setTimeout(listen, 2000);
  };
}

// ---- colours: as the system, or as chosen here ----

const THEMES = {"": ["Auto", "as the system"], light: ["Light", "light"], dark: ["Dark", "dark"]};

function setTheme(theme) {
  const [label, words] = THEMES[theme];
  document.documentElement.dataset.theme = theme;
  setText(byId("theme"), label);
  byId("theme").setAttribute("aria-label", `Colours: ${words}`);
}

function nextTheme() {
  const names = Object.keys(THEMES);
  const theme = names[(names.indexOf(document.documentElement.dataset.theme) + 1) % names.length];
  setTheme(theme);
  try { localStorage.theme = theme; } catch { /* the browser stores nothing */ }
}

let kept = "";
try { kept = localStorage.theme || ""; } catch { /* the same */ }
setTheme(kept in THEMES ? kept : "");
byId("theme").addEventListener("click", nextTheme);
window.addEventListener("hashchange", chooseByHash);
chooseByHash();
document.addEventListener("visibilitychange", listen);
renew();
listen();
setInterval(() => { if (document.hidden) renew(); }, HIDDEN_READ_MS);
setInterval(() => { refreshAges(); drawLiveness(); }, 500);
