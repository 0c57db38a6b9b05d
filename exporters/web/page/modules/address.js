// What the page's URL names besides the cluster: `?incident=ID`, a past moment as `?at=TIME`, and an open node as `?node=NAME`.
// The picture of an incident is that of one `fault`. A node from this picture has its own moment, `node_at`.

import {currentCluster} from "./state.js";

export const named = (name) => new URLSearchParams(location.search).get(name);

/** The URL of the page with these parameters. Leaves out those that are null. */
export function addressOf(parameters, cluster = currentCluster()?.name ?? "") {
  const query = String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value !== null)));
  return `${location.pathname}${query && "?"}${query.replaceAll("%3A", ":")}#${encodeURIComponent(cluster)}`;
}

/** The page a second after an event, when its consequences are known. */
export const addressAfter = (at, cluster) => addressOf({at: new Date(Date.parse(at) + 1000).toISOString()}, cluster);

/** The URL of what is behind a node's dialog, with these parameters. */
export function addressWith(parameters, cluster) {
  const kept = {at: named("at"), incident: named("incident"), fault: "incident" in parameters ? null : named("fault")};
  return addressOf({...kept, ...parameters}, cluster);
}

/** Puts what the page shows into the URL, and into the browser's history. */
export function remember(name, value) {
  if (named(name) === value) return;
  history.pushState(null, "", addressWith({[name]: value}));
}

/** Does not load the page again. The modules follow the address as they follow the Back button. */
export function go(address) {
  history.pushState(null, "", address);
  dispatchEvent(new Event("popstate"));
}

document.addEventListener("click", (event) => {
  const link = event.target.closest("a.inside");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  go(link.href);
  if (!named("incident")) scrollTo(0, 0);
});
