// The top of the page: the list of clusters, the verdict, the tab, and whether all of this is still true.

import {byId, element, part, reconcile, setShape, setText, shape, showText} from "./elements.js";
import {ageing, clock, clockTime, duration} from "./time.js";
import {alertKey} from "./names.js";
import {currentCluster, hasChosen, latest, missingCluster, shown, worstFirst} from "./state.js";
import {worstFault} from "./alerts.js";
import {isStale, whyStale} from "./live.js";

const CLUSTER_MARKS = {
  broken: ["cross", "not healthy", "var(--bad)"], unknown: ["unknown", "not known", "var(--quiet)"],
  warning: ["warning", "has a warning", "var(--weak)"], healthy: ["check", "healthy", "var(--good)"],
};

export function drawClusters() {
  const current = currentCluster();
  const missing = current && missingCluster();
  showText(byId("no-cluster"), missing && `No cluster is called "${missing}". You see ${current.name}.`);
  byId("clusters").parentElement.classList.toggle("overview", !hasChosen() && shown.clusters.length > 1);
  const make = () => {
    const item = element("li");
    const link = element("a");
    link.append(shape("check"), element("span", "name"), element("span", "for-ears"), element("span", "news"));
    item.append(link);
    return item;
  };
  reconcile(byId("clusters"), worstFirst(shown), (each) => each.cluster.name, make, (item, {cluster: each, standing}) => {
    const link = item.firstChild;
    const [mark, word, colour] = CLUSTER_MARKS[isStale() ? "unknown" : standing];
    link.href = `#${encodeURIComponent(each.name)}`;
    setShape(link.firstChild, mark);
    link.firstChild.style.color = colour;
    setText(part(link, "name"), each.name);
    setText(part(link, "for-ears"), `, ${word}`);
    setText(part(link, "news"), isStale() ? "" : newsOf(each));
    if (each === current) link.setAttribute("aria-current", "page");
    else link.removeAttribute("aria-current");
  });
}

/** The first sentence about a cluster, and the others. */
function sentencesOf(cluster) {
  const all = cluster.sentence || `Nothing is known about ${cluster.name} yet.`;
  const [, first, rest] = all.match(/^(.*?[.!?])\s+(.*)$/s) || [null, all, ""];
  return [first, rest];
}

/** "has a Broker down": the headline without the name, and without an age that would not be renewed. */
function newsOf(cluster) {
  const headline = sentencesOf(cluster)[0].replace(cluster.fault_age?.text ?? "", "");
  return headline.startsWith(`${cluster.name} `) ? headline.slice(cluster.name.length + 1) : headline;
}

export function drawVerdict(cluster, alerts) {
  const [first, rest] = sentencesOf(cluster);
  const age = cluster.fault_age;
  // The page reads no new document if only time has passed.
  const headline = () => age ? first.replace(age.text, `, for ${duration(clock.shown() - Date.parse(age.since))}`) : first;
  ageing.set(byId("sentence"), headline);
  setText(byId("sentence"), headline());
  setText(byId("rest"), rest);
  setText(byId("past-sentence"), first);
  const isCalm = cluster.stands && !age && !worstFault(alerts);
  byId("verdict").className = cluster.stands === false ? "unhealthy" : isCalm ? "healthy" : "";
  byId("glance").hidden = !isCalm || clock.past !== null;
}

/** Title and icon tell how the cluster is now, also while the page shows a past moment. */
export function drawTab() {
  const cluster = currentCluster(latest);
  if (!cluster) return;
  const text = isStale() ? `? stale: ${cluster.name}`
    : `${cluster.stands === false ? "✕ " : ""}${sentencesOf(cluster)[0]}`;
  setText(document.querySelector("title"), `${text} · druidwatch`);
  drawIcon(isStale() ? "unknown" : worstFirst(latest).find((each) => each.cluster === cluster).standing);
}

const ICONS = {
  broken: ["%23c11f2b", "M10 10l12 12m0-12l-12 12"], unknown: ["%23777", "M12 12a4 4 0 1 1 4 5v3"],
  warning: ["%238a5a00", "M16 8v10m0 6v1"], healthy: ["%2317713a", "M9 17l5 5 9-12"],
};

function drawIcon(standing) {
  const [colour, mark] = ICONS[standing];
  const svg = "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 32 32'>" +
    `<circle cx='16' cy='16' r='16' fill='${colour}'/>` +
    `<path d='${mark}' fill='none' stroke='white' stroke-width='4' stroke-linecap='round'/></svg>`;
  const href = `data:image/svg+xml,${svg}`;
  if (byId("icon").getAttribute("href") !== href) byId("icon").setAttribute("href", href);
}

/** Says a change aloud once; durations alone are no change. */
export function announce(cluster, alerts) {
  const firing = alerts.filter((each) => each.state === "firing").map(alertKey).sort().join();
  const state = `${cluster.name} ${cluster.stands} ${firing}`;
  if (announce.last === state) return;
  announce.last = state;
  setText(byId("announcer"), cluster.sentence);
}

export function drawLiveness() {
  const why = whyStale();
  const stale = byId("stale");
  document.body.classList.toggle("stale", why !== "");
  stale.hidden = why === "";
  if (why) {
    const since = clock.taken;
    setText(stale, `Stale since ${clockTime(since)}. ${why} What you see may no longer be true.`);
    setText(byId("live"), `stale, ${duration(clock.now() - since)} old`);
  } else if (clock.past !== null) {
    setText(byId("live"), "a past moment");
  } else if (clock.heardAt) {
    setText(byId("live"), `live, ${duration(performance.now() - clock.heardAt)} ago`);
  }
  if (!latest) return;
  drawClusters();
  drawTab();
}
