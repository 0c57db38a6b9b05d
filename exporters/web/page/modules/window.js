// Maintenance windows: their list, and the form in a node's dialog. Only `alerting.maintenance_users` may change them.

import {byId, element, part, reconcile, setText, shape, showText} from "./elements.js";
import {clock, clockTime} from "./time.js";
import {apiPath} from "./api.js";
import {latest} from "./state.js";

const READS_ONLY = "You may only read, because you are not logged in as one of alerting.maintenance_users.";
const CHANGE_TIMEOUT_MS = 60000;  // the agent may first read lists from Druid, and then waits for its disk

/** The end, the owner, the reason and the nodes of a window, as they follow its title. */
function detailsOf({title, to, until_back: untilBack, set_by: owner, reason, nodes = []}) {
  const end = `${untilBack ? "its nodes are back, at the latest " : ""}${clockTime(Date.parse(to))}`;
  const covered = nodes.every((each) => title.includes(each)) ? "" : ` (nodes: ${nodes.join(", ")})`;
  return `${covered} until ${end}, set ${owner ? `by ${owner}` : "in the configuration"}${reason ? `: ${reason}` : ""}`;
}

// ---- changing a window ----

async function post(action, parameters) {
  const answer = await fetch(apiPath(`maintenance/${action}`, parameters),
                             {method: "POST", headers: {"X-Requested-With": "druidwatch"}, signal: AbortSignal.timeout(CHANGE_TIMEOUT_MS)});
  if (answer.status === 401) return {words: "The agent refuses the login. Reload the page, and log in again."};
  if (answer.status === 403) return {words: READS_ONLY};
  const {error, windows, survives_restart: isStored} = await answer.json();
  if (!answer.ok) return {words: `The agent refuses: ${error}.`};
  if (action === "end") return {windows, words: `The window of ${windows[0].title} has ended.`};
  return {windows, words: `The window has begun.${isStored ? "" : " It is not stored, so a restart of the agent ends it."}`};
}

let isChanging = false;

/** Begins or ends a window, and says the result in `status`. Returns the window, if it has changed. */
async function change(action, parameters, status) {
  if (isChanging) return undefined;
  isChanging = true;
  setText(status, "The agent is asked…");
  const {windows, words} = await post(action, parameters)
    .catch(() => ({words: "The agent does not answer. Look at the list of windows before you try again."}));
  isChanging = false;
  setText(status, words);
  if (windows) status.focus();  // so that a second Enter does not undo the first
  return windows?.[0];
}

/** By the second click of a double click, another button may be in the same place. */
const isSecondClick = (event) => event.detail > 1;

// ---- the list ----

let listed = null;  // the cluster and the moment of the list

function makeWindow({id, title}) {
  const item = element("li");
  const end = element("button", "end", "End");
  end.type = "button";
  end.setAttribute("aria-label", `End the window of ${title}`);
  end.onclick = async (event) => {
    if (!isSecondClick(event) && await change("end", {node: id}, byId("windows-result"))) end.disabled = true;
  };
  item.append(shape("paused"), element("b"), element("span", "detail"), " ", end);
  return item;
}

export function drawWindows({name, windows}) {
  if (listed !== `${name} ${clock.past}`) setText(byId("windows-result"), "");
  listed = `${name} ${clock.past}`;
  byId("windows").hidden = windows.length === 0;
  reconcile(byId("windows"), windows, (each) => each.id, makeWindow, (item, each) => {
    setText(item.querySelector("b"), `Maintenance of ${each.title}`);
    setText(part(item, "detail"), detailsOf(each));
    part(item, "end").hidden = !each.set_by || clock.past !== null;
  });
}

// ---- the form ----

const form = byId("window-form");
let subject = {};  // {detail, open, changed}: `open` is the node's window; `changed` is a change that no document has yet

function windowOf({cluster, node}) {
  const known = latest.clusters.find((each) => each.name === cluster)?.windows.find((each) => each.nodes?.includes(node));
  const {begun, ended} = subject.changed ?? {};
  if (begun && known?.id !== begun.id) return begun;
  if (ended && known?.id === ended.id) return undefined;
  subject.changed = null;
  return known;
}

function wordsFor({node, may_set_maintenance: maySet}, open) {
  if (open) return `Maintenance of ${open.title}${detailsOf(open)}`;
  const command = /^[\w.:-]+$/.test(node) ? `sudo druidwatch maintenance ${node} --for=30m` : "sudo druidwatch maintenance";
  return !maySet && `${READS_ONLY} For planned work, run on the agent's host: ${command}`;
}

/** `detail` is the node's document of the present, or null. */
export function drawWindowOfNode(detail) {
  if (detail?.node !== subject.detail?.node || detail?.cluster !== subject.detail?.cluster) {
    subject = {};
    form.reset();
    setText(byId("window-result"), "");
  }
  const open = detail && windowOf(detail);
  Object.assign(subject, {detail, open});
  form.hidden = !detail?.may_set_maintenance;
  byId("window-fields").hidden = Boolean(open);
  setText(byId("window-change"), open ? "End the window" : "Begin a maintenance window");
  showText(byId("window-words"), detail && wordsFor(detail, open));
}

byId("window-change").addEventListener("click", (event) => {
  if (isSecondClick(event)) event.preventDefault();
});
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  const asked = subject;
  const {detail: {cluster, node}, open} = asked;
  const parameters = open ? {node: open.id} : {cluster, node, for: form.elements.for.value, reason: form.elements.reason.value || null};
  const changed = await change(open ? "end" : "begin", parameters, byId("window-result"));
  if (!changed || asked !== subject) return;
  subject.changed = open ? {ended: changed} : {begun: changed};
  drawWindowOfNode(subject.detail);
});
