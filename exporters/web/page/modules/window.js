// The maintenance window of the node whose dialog is open. Only `alerting.maintenance_users` get the form.

import {byId, setText, showText} from "./elements.js";
import {clockTime} from "./time.js";
import {latest} from "./state.js";

const form = byId("window-form");
let subject = null;  // {cluster, node, open}; `open` is its window, if it has one

/** `detail` is the node's document of the present, or null. */
export function drawWindowOfNode(detail) {
  const {cluster, node, may_set_maintenance: maySet} = detail ?? {};
  const open = latest.clusters.find((each) => each.name === cluster)?.windows.find((each) => each.nodes?.includes(node));
  if (subject?.node !== node) setText(byId("window-trouble"), "");
  subject = {cluster, node, open};
  form.hidden = !maySet;
  byId("window-fields").hidden = Boolean(open);
  setText(byId("window-change"), open ? "End the window" : "Begin a maintenance window");
  const command = /^[\w.:-]+$/.test(node) ? `sudo druidwatch maintenance ${node} --for=30m` : "sudo druidwatch maintenance";
  showText(byId("window-words"), open ? `In maintenance until ${clockTime(Date.parse(open.to))}.`
    : detail && !maySet && `For planned work, run on the agent's host: ${command}`);
}

async function changeWindow() {
  const {cluster, node, open} = subject;
  const query = open ? {node: open.id} : {cluster, node, for: form.elements.for.value, reason: form.elements.reason.value};
  const words = Object.entries(query).filter(([, value]) => value).map(([key, value]) => `${key}=${encodeURIComponent(value)}`);
  const answer = await fetch(`api/v1/maintenance/${open ? "end" : "begin"}?${words.join("&")}`,
                             {method: "POST", headers: {"X-Requested-With": "druidwatch"}});
  return answer.ok ? "" : `The agent refuses: ${(await answer.json()).error}.`;
}

form.addEventListener("submit", async (event) => {
  event.preventDefault();
  setText(byId("window-trouble"), await changeWindow().catch(() => "The agent does not answer."));
});
