// What is wrong, causes above their consequences, and the evidence of each.

import {byId, element, part, reconcile, setLines, setShape, setText, shape, showText} from "./elements.js";
import {ago, clock, clockTime, duration, setTime} from "./time.js";
import {SEVERITY_SHAPES, TIERS, alertKey} from "./names.js";
import {isFault, redraw} from "./state.js";
import {isStale} from "./live.js";

const EVIDENCE_OPEN = 6;
const ALERTS_SHOWN = 10;  // in one list, until a person wants to see all

const isKept = (alert) => alert.state === "firing" && Boolean(alert.over_since);
const causeName = (alert) => `${alert.tier} ${alert.alert.replace(/^DruidHa/, "")}`;

/** Each alert under the one that it names as its cause, where that one is shown too. */
function asTrees(alerts) {
  const trees = new Map(alerts.map((alert) => [alert, {alert, consequences: []}]));
  const causeOf = (alert) => alerts.find((other) => other !== alert && alert.probable_cause &&
                                                    causeName(other) === alert.probable_cause);
  const leadsBack = (alert) => {
    const seen = new Set();
    for (let at = alert; at; at = causeOf(at)) {
      if (seen.has(at)) return true;
      seen.add(at);
    }
    return false;
  };
  const roots = [];
  for (const tree of trees.values()) {
    const cause = leadsBack(tree.alert) ? undefined : causeOf(tree.alert);
    (cause ? trees.get(cause).consequences : roots).push(tree);
  }
  return roots;
}

function makeAlert() {
  const item = element("li", "alert");
  const head = element("div", "head");
  const title = element("h3");
  title.append(shape("cross"), element("span", "severity"), element("span", "title"));
  const since = element("span", "since");
  since.append(element("time"));
  since.lastChild.tabIndex = 0;  // the keyboard reaches its time in UTC
  const links = element("span", "links");
  links.append(element("a", "runbook", "runbook"), element("a", "silence", "silence"));
  head.append(title, element("span", "phase"), since, links);
  const proof = element("details", "proof");
  const table = element("table", "evidence");
  table.append(element("tbody"));
  proof.append(element("summary"), table);
  const changed = element("div", "changed");
  changed.append(element("b", "", "Changed before:"), element("ul"));
  item.append(head, element("p", "description"), element("p", "cause"), element("p", "differs"), changed, proof,
              element("ul", "consequences"));
  return item;
}

function setLink(link, href, about) {
  link.hidden = !href;
  if (!href) return;
  link.href = href;
  link.setAttribute("aria-label", `${link.textContent} of ${about}`);
}

/** What is broken, and where: its node, or the tier that the summary does not name. */
export function titleOf(alert) {
  const summary = alert.summary.replace(/\.$/, "");
  const tier = TIERS[alert.tier] || alert.tier;
  const where = (!isKept(alert) && (alert.node || alert.datasource)) || (summary.toLowerCase().includes(tier.toLowerCase()) ? "" : tier);
  return where ? `${summary}: ${where}` : summary;
}

const PHASES = {pending: "pending: fires if it lasts", firing: "", resolved: "resolved"};

function drawSince(time, alert) {
  if (isKept(alert)) return setTime(time, alert.over_since, (ms) => `over since ${clockTime(ms)}`);
  if (alert.recovering_since) return setTime(time, alert.recovering_since, (ms) => `recovering since ${clockTime(ms)}`);
  setTime(time, alert.since, (ms) => alert.state === "resolved"
    ? `since ${clockTime(ms)}, resolved at ${clockTime(Date.parse(alert.resolved_at))}`
    : `since ${clockTime(ms)} (${duration(clock.shown() - ms)})`);
}

function phaseOf(alert) {
  if (alert.in_maintenance) return "in maintenance: not sent";
  const restartEnds = alert.restart_awaited_until;
  return restartEnds ? `normal restart: not sent before ${clockTime(Date.parse(restartEnds))}` : PHASES[alert.state];
}

/** Leaves out the lines that the alerts `above` it have. */
function drawChanged(box, alert, above) {
  const lines = alert.changed_before.filter((line) => !above.some((each) => each.changed_before.includes(line)));
  box.hidden = lines.length === 0;
  setLines(box.lastChild, lines);
}

/** `above` are the alerts of which it is a consequence. */
function drawAlert(item, tree, above) {
  const {alert} = tree;
  const isConsequence = above.length > 0;
  item.className = `alert ${isKept(alert) ? "over" : alert.severity} ${alert.state}`;
  const title = titleOf(alert);
  setShape(part(item, "shape"), isKept(alert) ? "check" : SEVERITY_SHAPES[alert.severity] || "info");
  setText(part(item, "severity"), isKept(alert) ? "over" : alert.severity);
  setText(part(item, "title"), title);
  setText(part(item, "phase"), phaseOf(alert));
  drawSince(item.querySelector(".since time"), alert);
  setLink(part(item, "runbook"), alert.runbook_url, title);
  setLink(part(item, "silence"), alert.silence_url, title);
  setText(part(item, "description"), alert.description);
  const cause = part(item, "cause");
  cause.hidden = isConsequence || isKept(alert) || !alert.probable_cause;
  setText(cause, alert.related);
  showText(part(item, "differs"), alert.differs);
  drawChanged(part(item, "changed"), alert, above);
  const proof = part(item, "proof");
  if (!proof.dataset.drawn) proof.open = !isConsequence && alert.evidence.length <= EVIDENCE_OPEN;  // from then on as a person leaves it
  proof.dataset.drawn = "yes";
  proof.hidden = alert.evidence.length === 0;
  setText(proof.firstChild, `Evidence: ${witnesses(alert.evidence)}`);
  drawEvidence(proof.querySelector("tbody"), alert.evidence);
  drawAlerts(item.querySelector(":scope > .consequences"), tree.consequences, [...above, alert]);
}

const witnesses = (evidence) => [...new Set(evidence.map((each) => each.who))].join(", ");

function drawEvidence(body, evidence) {
  const make = () => {
    const row = element("tr");
    const who = element("th");
    who.scope = "row";
    const when = element("td");
    when.append(element("time"));
    row.append(who, element("td"), when);
    return row;
  };
  reconcile(body, evidence.map((each, index) => ({...each, index})),
            (each) => String(each.index), make, (row, each) => {
    setText(row.children[0], each.who);
    setText(row.children[1], each.said);
    setTime(row.children[2].firstChild, each.at, ago);
  });
}

function makeShowAll(list) {
  const item = element("li", "show-all");
  const button = element("button");
  button.type = "button";
  button.addEventListener("click", () => {
    list.dataset.all = "yes";
    redraw();
  });
  item.append(button);
  return item;
}

function drawAlerts(list, trees, above = []) {
  const showsAll = list.dataset.all || trees.length <= ALERTS_SHOWN;
  const items = showsAll ? trees : [...trees.slice(0, ALERTS_SHOWN), null];  // null: the button
  reconcile(list, items, (tree) => tree ? alertKey(tree.alert) : "show all",
            (tree) => tree ? makeAlert() : makeShowAll(list), (item, tree) => {
    if (tree) drawAlert(item, tree, above);
    else setText(item.firstChild, `Show all ${trees.length} alerts`);
  });
}

/** The fault of the cluster to repair first. */
export function worstFault(alerts) {
  const faults = alerts.filter((each) => isFault(each) && each.druid_cluster && !each.in_maintenance);
  const outages = faults.filter((each) => each.severity === "critical" && !each.recovering_since);
  const current = outages.length ? faults.filter((each) => !each.recovering_since) : faults;
  // A suspicion comes first only if it is more severe than each finding.
  const firing = current.filter((each) => each.state === "firing");
  return asTrees(firing[0]?.severity === current[0]?.severity ? firing : current)[0]?.alert;
}

/** What to do about the alert. A pending alert may blame the wrong node, and a fault that is recovering needs no repair. */
export function adviceFor(alert, isPast = clock.past !== null) {
  if (!alert || alert.recovering_since) return "";
  if (alert.state === "pending") return isPast ? "This was not confirmed yet." : "This is not confirmed yet.";
  if (!isPast && isStale()) return "";
  return alert.first_step && `${isPast ? "The first step at that time" : "First"}: ${alert.first_step}`;
}

const alone = (alert) => ({alert, consequences: []});

function drawFolded(id, title, alerts) {
  byId(id).hidden = alerts.length === 0;
  setText(byId(`${id}-title`), `${title} (${alerts.length})`);
  drawAlerts(byId(`${id}-alerts`), alerts.map(alone));
}

export function drawWrong(cluster, alerts) {
  const wrong = alerts.filter(isFault);
  const serious = alerts.filter((each) => each.severity !== "info");
  drawAlerts(byId("alerts"), asTrees(wrong));
  drawAlerts(byId("kept-alerts"), serious.filter(isKept).map(alone));
  drawFolded("resolved", "Recently resolved", serious.filter((each) => each.state === "resolved"));
  drawFolded("notes", "For your information", alerts.filter((each) => each.severity === "info" && each.state !== "resolved"));

  const held = cluster.passed_checks;
  const unknown = cluster.invariants.filter((each) => each.state === "unknown").length;
  byId("nothing").hidden = wrong.length > 0;
  setText(byId("nothing"), cluster.invariants.length === 0
    ? `Nothing. All ${held} checks have passed.`
    : unknown === 0 ? `Nothing. ${held} checks have passed.`
    : `Nothing is known to be wrong. ${held} checks have passed, and ${unknown} have no result.`);
}
