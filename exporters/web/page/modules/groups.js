// Sorts what the agent knows of a cluster into the groups of the picture. It draws nothing.

import {clockTime, utc} from "./time.js";
import {TIERS} from "./names.js";
import {isFault} from "./state.js";

/** These are always drawn, so that each cluster has the same picture. */
export const TITLES = {
  balancer: "Load balancers", router: "Routers", broker: "Brokers", historical: "Historicals", ingestion: "Tasks",
  master: "Masters", zookeeper: "ZooKeeper", metadata: "Metadata store",
};

const WORKING = ["up", "leading", "reading", "works", "completed", "enabled"];
export const isWell = (node) => WORKING.includes(node.state) && !node.isCulprit && !node.in_maintenance;

const groupOfTier = (tier) => tier === "coordinator" || tier === "overlord" ? "master" : tier;

/** These alerts have another tier, because only one severity belongs to a tier and a name. */
const OTHER_GROUP = {
  DruidHaIngestionStopped: "ingestion", DruidHaRowsNotPublished: "ingestion", DruidHaTasksFail: "ingestion",
  DruidHaDataLate: "ingestion", DruidHaRowsNotKept: "ingestion", DruidHaStreamUnreachable: "ingestion", DruidHaTasksNotStarted: "ingestion",
  DruidHaCertificateExpiring: "certificates", DruidHaNamedQueryFails: "named_queries",
};

function roomOf({tier, headroom, druid_tiers = []}) {
  if (headroom < 0) return tier === "historical" ? "segments lost" : "not serving";
  if (druid_tiers.some((each) => each.can_heal === false)) return "no room to heal";
  return headroom === null ? "spare unknown" : `${headroom || "no"} spare`;
}

/** A line for each of Druid's tiers of Historicals, and the time of the last count. */
function dataLines({tier, druid_tiers = [], counted_at}) {
  const lines = druid_tiers.map((each) => {
    const {name, serving, headroom, used_ratio} = each;
    const spare = headroom === null ? "" : `, ${roomOf({tier, headroom, druid_tiers: [each]})}`;
    const full = used_ratio === undefined ? "" : `, ${Math.floor(100 * used_ratio)} % full`;
    return `${name}: ${serving} serving${spare}${full}`;
  });
  return counted_at ? [...lines, `counted at ${clockTime(Date.parse(counted_at))}`] : lines;
}

/** A process with both roles is one node. It has the worse of its two states. */
function masters(roles) {
  const rank = (row) => ["up", "leading", row.state].indexOf(row.state);
  const byNode = new Map();
  for (const {tier, nodes} of roles) {
    for (const row of nodes) byNode.set(row.node, [...byNode.get(row.node) ?? [], {...row, role: TIERS[tier]}]);
  }
  const nodes = [...byNode.values()].map((rows) => {
    const isAlike = rows.length === 2 && rows[0].note === rows[1].note;
    const note = isAlike ? rows[0].note : rows.filter((row) => rows.length === 1 || row.note !== "standby")
      .map((row) => `${row.role}: ${row.note || row.state}`).join(", ");
    return {...rows.reduce((a, b) => rank(b) > rank(a) ? b : a), note};
  });
  const rooms = roles.map((each) => each.headroom);
  return {tier: "master", nodes, headroom: rooms.includes(null) && !rooms.some((each) => each < 0) ? null : Math.min(...rooms)};
}

/** The note of a slow node has its time already. */
function withQueryTime(row) {
  const seconds = row.query_seconds;
  if (row.is_slow || seconds === undefined) return {...row, opens: row.node, state: row.is_slow ? "slow" : row.state};
  const time = seconds < 1 ? `${Math.round(1000 * seconds)} ms` : `${seconds.toFixed(1)} s`;
  return {...row, opens: row.node, note: row.note ? `${row.note} · ${time}` : time};
}

function groupsOfNodes(cluster) {
  const roles = cluster.tiers.filter((each) => groupOfTier(each.tier) === "master");
  const tiers = [...cluster.tiers.filter((each) => !roles.includes(each)), ...roles.length ? [masters(roles)] : []];
  return tiers.map((tier) => ({
    name: tier.tier, nodes: tier.nodes.map(withQueryTime), lines: dataLines(tier),
    // The cluster works without Routers, so they have no spare.
    room: tier.tier === "master" || tier.tier in cluster.headroom ? roomOf(tier) : "",
  }));
}

function otherGroups({supervisors = [], workers, free_slots: free, named_queries: queries = [], certificates = []}) {
  const counted = (name, nodes, verb) => ({name, nodes, room: `${nodes.filter(isWell).length} of ${nodes.length} ${verb}`});
  const groups = [
    counted("ingestion", supervisors.map(({id, state, note}) => ({node: id, state, note})), "read"),
    {name: "workers", nodes: workers.map(({node, state, note}) => ({node, state, note})), room: `${free || "no"} free slot${free > 1 ? "s" : ""}`},
    counted("named_queries", queries.map(({name, state, note}) => ({node: name, state, note})), "work"),
  ].filter((each) => each.nodes.length);
  if (certificates.length === 0) return groups;
  const nodes = certificates.filter((each) => each.expiring)
    .map((each) => ({node: each.holder, state: "expiring", note: `${each.side}, ${utc(each.ends_at)}`}));
  const lines = [`${certificates.length} seen, the first ends ${utc(certificates.map((each) => each.ends_at).sort()[0])}`];
  return [...groups, {name: "certificates", nodes, lines}];
}

/** Whether the culprit may be a supervisor, a data source, a worker or a task. */
export const isOfIngestion = ({tier, node}) => node !== "" && (tier === "overlord" || tier === "ingestion");

/** A culprit that is no node of a group, such as a task or a data source without a stream, is added to its group. */
function markCulprits(groups, {picture: {culprits, connections}, data_sources: sources}) {
  const byName = (some) => Map.groupBy(some.flatMap((each) => each.nodes), (each) => each.node);
  // A named query may have the name of a data source.
  const [ofIngestion, ofOthers] = ["named_queries", "ingestion"].map((name) => byName([...groups.values()].filter((each) => each.name !== name)));
  for (const culprit of culprits) {
    const {tier, node} = culprit;
    const [group, known] = isOfIngestion(culprit) ? [groups.get("ingestion"), ofIngestion] : [groups.get(groupOfTier(tier)), ofOthers];
    const source = isOfIngestion(culprit) && sources.find((each) => each.name === node && each.in_trouble);
    if (known.has(node)) known.get(node).forEach((each) => { each.isCulprit = true; });
    else if (group && node) group.nodes.push({node, state: source?.state ?? "named", note: "", isCulprit: true});
    else if (group) group.isCulprit = true;
  }
  for (const {from, to, cuts} of connections) {
    for (const cut of cuts) {
      const node = `${cut.from || TITLES[from]} → ${cut.to || TITLES[to]}`;
      groups.get(from).nodes.push({node, state: "cut", note: "", isCulprit: true, opens: cut.from});
    }
  }
}

/** By name: {name, title, nodes, lines, room, isWatched, isCulprit, trouble, hasCauseElsewhere}. `trouble` is its worst alert. */
export function groupsOf(cluster, alerts) {
  const groups = new Map(Object.keys(TITLES).map((name) => [name, {name, nodes: []}]));
  for (const group of [...groupsOfNodes(cluster), ...otherGroups(cluster)]) groups.set(group.name, {...group, isWatched: true});
  const streams = groups.get("ingestion");
  if (!streams.isWatched && cluster.parts.ingestion === "proved") Object.assign(streams, {isWatched: true, room: "no stream"});
  markCulprits(groups, cluster);
  const faults = alerts.filter((each) => each.state === "firing" && isFault(each) && !each.in_maintenance);
  for (const group of groups.values()) {
    group.hasCauseElsewhere = cluster.picture.culprits.length > 0 || cluster.picture.connections.some((each) => each.cuts.length);
    group.title = TITLES[group.name] ?? TIERS[group.name];
    const its = faults.filter((each) => (OTHER_GROUP[each.alert] ?? groupOfTier(each.tier)) === group.name);
    group.trouble = its.find((each) => !each.probable_cause && each.severity === its[0].severity) ?? its[0];
  }
  return groups;
}
